package io.althing.feature.config.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.feature.config.state.model.FileFormat;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class TextMergeTest {
    private static TextMerge merge(String original, String current, String own) {
        return TextMerge.merge(FileFormat.PROPERTIES, original, current, own);
    }

    @Test
    void changesOfNeighbouringLinesAreMerged() {
        assertThat(merge("a=1\nb=1\nc=1\n", "a=2\nb=1\nc=1\n", "a=1\nb=2\nc=1\nd=1\n"))
                .isEqualTo(new TextMerge("a=2\nb=2\nc=1\nd=1\n", 0));
        assertThat(merge("a=1\nb=1\nc=1", "a=1\nc=1", "a=1\nb=1\nc=2")).isEqualTo(new TextMerge("a=1\nc=2", 0));
    }

    @Test
    void linesThatBothHaveChangedConflictUnlessTheyAreEqual() {
        assertThat(merge("a=1\nb=1\n", "a=2\nb=1\n", "a=2\nb=2\n")).isEqualTo(new TextMerge("a=2\nb=2\n", 0));
        var conflict = merge("a=1\nb=1\n", "a=2\nb=1\n", "a=3\nb=2\n");
        assertThat(conflict).isEqualTo(new TextMerge("<<<<<<< current\na=2\n=======\na=3\n>>>>>>> yours\nb=2\n", 1));
        assertThat(TextMerge.hasConflicts(conflict.text())).isTrue();
        assertThat(TextMerge.hasConflicts("a=<<<<<<< current\n")).isFalse();
        assertThat(merge("a=1\nb=1\n", "b=1\n", "a=2\nb=1\n").conflicts()).isEqualTo(1);
    }

    @Test
    void bothCanAddItemsAtTheSamePlaceOfProperties() {
        assertThat(merge("a=1\n", "a=1\nb=1\n", "a=1\nc=1\n")).isEqualTo(new TextMerge("a=1\nb=1\nc=1\n", 0));
        assertThat(merge("a=1\n", "a=1\nb=1\n", "a=1\nb=2\n").conflicts()).isEqualTo(1);
        assertThat(TextMerge.merge(FileFormat.YAML, "a: 1\n", "a: 1\nb: 1\n", "a: 1\nc: 1\n")
                        .conflicts())
                .isEqualTo(1);
    }

    /// Whatever two editors do to lines of their own, the merge has all of it.
    @Test
    void noChangeIsLost() {
        var random = new Random(7);
        for (int run = 0; run < 2_000; run++) {
            var original = new ArrayList<String>();
            var current = new ArrayList<String>();
            var own = new ArrayList<String>();
            var both = new ArrayList<String>();
            for (int i = random.nextInt(12); i >= 0; i--) {
                String line = "k" + i + "=" + random.nextInt(3);
                original.add(line);
                int editor = random.nextInt(4);
                List<String> changed = switch (random.nextInt(3)) {
                    case 0 -> List.of();
                    case 1 -> List.of("k" + i + "=changed");
                    default -> List.of(line, "new" + i + "=1");
                };
                current.addAll(editor == 0 ? changed : List.of(line));
                own.addAll(editor == 1 ? changed : List.of(line));
                both.addAll(editor < 2 ? changed : List.of(line));
            }
            var merge = merge(String.join("\n", original), String.join("\n", current), String.join("\n", own));
            if (merge.conflicts() == 0) {
                assertThat(merge.text().lines().toList())
                        .as("%s %s %s", original, current, own)
                        .containsExactlyInAnyOrderElementsOf(both);
            }
        }
    }
}
