package io.althing.platform.differential;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.gson.JsonParser;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DifferentialHarnessTest {
    private static List<Integer> digits(Random random) {
        return random.ints(30, 0, 10).boxed().toList();
    }

    private static List<Difference> compare(List<Integer> digits) {
        return Difference.between(
                "search",
                Map.of("three", false, "seven", false),
                Map.of("three", digits.contains(3), "seven", digits.contains(7)));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 4})
    void eachKindOfDifferenceIsReportedWithItsSmallestCase(int batchSize) {
        var differential = Differential.inBatches(
                        DifferentialHarnessTest::digits,
                        batchSize,
                        cases -> cases.stream()
                                .map(DifferentialHarnessTest::compare)
                                .toList())
                .shrinkingBy(Differential::shorterLists);
        assertThatThrownBy(() -> differential.check(10))
                .hasMessageFindingMatch("/three[^\n]*\nin this case of seed \\d+:\n    3\n(?! )")
                .hasMessageFindingMatch("/seven[^\n]*\nin this case of seed \\d+:\n    7\n(?! )");
    }

    @Test
    void aListedDifferenceHidesNoOther() {
        var differential = Differential.of(DifferentialHarnessTest::digits, DifferentialHarnessTest::compare)
                .allowing(ListedDifferences.parse("# The reason.\n/three"));
        assertThatThrownBy(() -> differential.check(10))
                .hasMessageContaining("/seven")
                .hasMessageNotContaining("/three");
    }

    @Test
    void aListedDifferenceNeedsAReason() {
        assertThatThrownBy(() -> ListedDifferences.parse("# The reason.\na\n\nb"))
                .hasMessageEndingWith(": b");
    }

    @Test
    void noListAllowsAnException() {
        var differential = Differential.of(Random::nextInt, _ -> {
                    throw new IOException("closed");
                })
                .allowing(ListedDifferences.parse("# Everything.\n."));
        assertThatThrownBy(() -> differential.check(1)).hasMessageContaining("closed");
    }

    @Test
    void fieldsOfEitherSideAreCompared() {
        assertThat(Difference.between(
                        "get", JsonParser.parseString("{a:[1,2],b:1}"), JsonParser.parseString("{a:[1,3],c:1}")))
                .extracting(Difference::path)
                .containsExactly("/a/1", "/b", "/c");
    }
}
