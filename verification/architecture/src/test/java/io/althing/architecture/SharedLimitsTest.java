package io.althing.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.architecture.docs.LimitList;
import io.althing.store.data.Limit;
import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.file.Files;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/// Every limit of the cluster has fair shares, or says why it has none.
class SharedLimitsTest {
    private static final List<Field> LIMITS = LimitList.constants();

    private static Limit limit(Field field) {
        return field.getAnnotation(Limit.class);
    }

    @Test
    void aLimitOfTheClusterHasEitherSharesOrAReason() {
        assertThat(LIMITS.stream().filter(field -> {
                    int declared = (limit(field).shared() ? 1 : 0)
                            + (limit(field).unshared().isBlank() ? 0 : 1);
                    return declared != (limit(field).per() == Limit.Per.CLUSTER ? 1 : 0);
                }))
                .as("Set either Limit.shared or Limit.unshared, and only for a limit of the cluster")
                .isEmpty();
    }

    @Test
    void aLimitThatSpeaksOfAllOwnersIsALimitOfTheCluster() {
        assertThat(LIMITS.stream()
                        .map(SharedLimitsTest::limit)
                        .filter(limit -> limit.per() == Limit.Per.REQUEST)
                        .map(Limit::of))
                .noneMatch(text -> text.matches(".*(at (a|one) member|at the same time).*"));
    }

    @Test
    void aLimitThatClaimsSharesIsAppliedByTheMechanism() {
        assertThat(LIMITS.stream().filter(field -> limit(field).shared()))
                .isNotEmpty()
                .allMatch(field -> new LimitUses(field).reachShares(), "is applied through io.althing.store.share");
    }

    @Test
    void aFalseClaimWouldBeFound() {
        var unshared = Set.of("SignIns", "AclWriter", "RefusalAudit", "DatacentersModule");
        assertThat(LIMITS.stream()
                        .filter(field ->
                                unshared.contains(field.getDeclaringClass().getSimpleName())))
                .isNotEmpty()
                .noneMatch(field -> new LimitUses(field).reachShares());
    }

    @Test
    void theSearchForInterferenceFillsEachLimitOrSaysWhyNot() throws IOException {
        List<String> lines = linesOfTheSearch();

        assertThat(LIMITS.stream()
                        .filter(field -> limit(field).per() == Limit.Per.CLUSTER)
                        .filter(field -> {
                            String steps = "fill|refused|full|shows|rows|queue"
                                    + (limit(field).shared() ? "" : "|stopped|unfilled");
                            return lines.stream()
                                    .noneMatch(Pattern.compile(Pattern.quote(nameOf(field)) + " (" + steps + ") .+")
                                            .asMatchPredicate());
                        }))
                .as("Say in team-limits.txt how a team fills the limit")
                .isEmpty();
    }

    @Test
    void theSearchForInterferenceNamesOnlyLimitsThatExist() throws IOException {
        assertThat(linesOfTheSearch().stream()
                        .filter(line -> line.matches("\\w+\\..*"))
                        .map(line -> line.split(" ", 2)[0]))
                .isNotEmpty()
                .allSatisfy(name -> {
                    int dot = name.lastIndexOf('.');
                    assertThat(Class.forName(
                                    "io.althing." + name.substring(0, dot),
                                    false,
                                    getClass().getClassLoader()))
                            .hasDeclaredFields(name.substring(dot + 1));
                });
    }

    private static List<String> linesOfTheSearch() throws IOException {
        return Files.readAllLines(
                SourceStyleTest.ROOT.resolve("verification/integration/src/test/resources/team-limits.txt"));
    }

    private static String nameOf(Field field) {
        return field.getDeclaringClass().getName().replace("io.althing.", "") + "." + field.getName();
    }
}
