package io.althing.platform.program;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RegexTest {
    private static Regex compile(String text) {
        return Regex.compile(text, new Steps("the test"));
    }

    @Test
    void anExpressionThatBacktrackingNeverFinishesIsSearchedOnce() {
        assertThat(compile("(|)".repeat(45) + "x").isFoundIn("a".repeat(60), new Steps("the test")))
                .isFalse();
        assertThat(compile("^(\\w+)-(x)?(\\d{1,5})$").groupsIn("web-80", new Steps("the test")))
                .containsExactly("web-80", "web", "", "80");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "((a{999}){999}){999}",
                "(a{999}[)]){999}",
                "a{999}(?i){999}",
                "(?i)\u1c80",
                "(?i)[a-\\x{2000}]",
                "(?i)[a-龥]",
                "(?!)"
            })
    void whatWouldNotCompileInTimeIsRefused(String text) {
        assertThatThrownBy(() -> compile(text)).isInstanceOf(ProgramException.class);
    }

    @Test
    void aSearchBeginsOnlyIfItsWorstCaseFitsIntoTheStepsThatAreLeft() {
        var steps = new Steps("the filter");
        Regex regex = Regex.compile("^b{900}", steps);
        String text = "a".repeat(30_000);
        steps.charge(Steps.MAX / 2);
        assertThatThrownBy(() -> regex.isFoundIn(text, steps)).hasMessageContaining("the filter takes too long");
    }

    @Test
    void caseIsIgnoredBesideOtherScripts() {
        assertThat(compile("(?i)orders|生产|[一-龥]").isFoundIn("ORDERS", new Steps("the test")))
                .isTrue();
    }

    @Test
    void noAcceptedExpressionIsMuchLargerThanItsLimit() {
        var parts = List.of(
                "(",
                "(",
                ")",
                ")",
                "(?:",
                "(?i)",
                "a",
                "[",
                "]",
                "[^",
                "[:alpha:]",
                "[:",
                ":]",
                "\\",
                "\\Q",
                "\\E",
                "{70}",
                "{70}",
                "{2,70}",
                "{70,}",
                "?",
                "*",
                "|",
                "-",
                "\\x{41}");
        var random = new Random(1);
        for (int i = 0; i < 60_000; i++) {
            var text = new StringBuilder();
            random.ints(random.nextInt(3, 12), 0, parts.size()).forEach(part -> text.append(parts.get(part)));
            try {
                assertThat(compile(text.toString()).programSize())
                        .as("%s", text)
                        .isLessThan(10_000);
            } catch (ProgramException _) {
                // Most of them are not valid.
            }
        }
    }
}
