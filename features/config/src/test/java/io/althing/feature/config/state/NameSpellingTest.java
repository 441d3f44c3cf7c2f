package io.althing.feature.config.state;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
import java.util.Random;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class NameSpellingTest {
    private final TreeSet<String> names = new TreeSet<>();
    private int reads;

    /// The names of these tests have the same order in UTF-16 and in UTF-8.
    private Optional<String> find(String name) {
        reads = 0;
        return NameSpelling.find(name, from -> {
            reads++;
            return Optional.ofNullable(names.ceiling(from));
        });
    }

    private static String name(Random random) {
        var name = new StringBuilder();
        for (int i = random.nextInt(4); i >= 0; i--) {
            name.append("aAbB-_~\u4e2d".charAt(random.nextInt(8)));
        }
        return name.toString();
    }

    @Test
    void findsWhatAComparisonWithAllNamesFinds() {
        var random = new Random(1);

        for (int i = 0; i < 300; i++) {
            names.add(name(random));
            for (int j = 0; j < 20; j++) {
                String name = name(random);
                var expected = names.contains(name)
                        ? Optional.of(name)
                        : names.stream().filter(name::equalsIgnoreCase).findFirst();
                assertThat(find(name)).as(name + " in " + names).isEqualTo(expected);
            }
        }
    }

    @Test
    void namesThatBeginAlikeInManyCasesCostFewReads() {
        for (int i = 1024; i < 2048; i++) {
            names.add(Integer.toBinaryString(i).replace('0', 'a').replace('1', 'A') + "aaaab");
        }
        assertThat(find("a".repeat(15) + "c")).isEmpty();
        assertThat(reads).isLessThanOrEqualTo(128);
    }
}
