package io.althing.compatibility.terraform.plans;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.althing.platform.differential.Differential;
import io.althing.platform.differential.ListedDifferences;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Compares our plans with those of the real `tofu`, with the real providers random, local and tls.
@Tag("extended")
class PlanDifferentialTest {
    private final ListedDifferences listed = ListedDifferences.read(getClass(), "/plans/intended-differences.txt");

    @TempDir
    Path folder;

    @Test
    void someGeneratedChangesArePlannedAlike() throws IOException {
        assertThat(compareHistories(1)).containsKey("CREATE");
    }

    @Test
    @Tag("thorough")
    @Timeout(3_000)
    void twoThousandGeneratedChangesArePlannedAlike() throws IOException {
        Map<String, Integer> counts = compareHistories(2_000 / RandomHistory.CHANGES);
        assertThat(counts)
                .containsKeys(
                        "READ", "UPDATE", "REPLACE", "REPLACE_CREATING_FIRST", "DELETE", "FORGET", "MOVE", "IMPORT");
        assertThat(counts.get("refused by both")).isLessThan(counts.getOrDefault("plans that agree", 0) / 4);
    }

    private Map<String, Integer> compareHistories(int count) throws IOException {
        try (var comparison = new PlanComparison(folder)) {
            Differential.of(RandomHistory::generate, comparison::run)
                    .allowing(listed)
                    .shrinkingBy(StackHistory::smaller)
                    .check(count);
            return comparison.counts;
        }
    }

    @Test
    void casesThatOnceDifferedArePlannedAlike() throws IOException {
        List<String> failures = new ArrayList<>();
        try (var comparison = new PlanComparison(folder);
                InputStream in = requireNonNull(getClass().getResourceAsStream("/plans/kept-cases.txt"))) {
            for (String text : new String(in.readAllBytes(), UTF_8).split("\n\n", -1)) {
                var history = new StackHistory(
                        text.lines().filter(line -> !line.startsWith("#")).toList());
                comparison.run(history).stream()
                        .filter(each -> !listed.allows(each))
                        .forEach(each -> failures.add(text.lines().findFirst().orElseThrow() + " " + each + "\n"));
            }
        }
        assertThat(failures).isEmpty();
    }
}
