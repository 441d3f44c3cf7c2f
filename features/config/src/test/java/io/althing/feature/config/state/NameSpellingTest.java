package io.althing.feature.config.state;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class NameSpellingTest {
    private final TreeSet<String> names = new TreeSet<>();
    private int reads;

    /// The names of these tests have the same order in UTF-16 and in UTF-8.
    private Stream<String> all(String name, long readsMax) {
        reads = 0;
        return NameSpelling.all(name, readsMax, from -> {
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
                var expected = names.stream()
                        .filter(name::equalsIgnoreCase)
                        .sorted(Comparator.comparing(each -> !each.equals(name)))
                        .toList();
                assertThat(all(name, Long.MAX_VALUE)).as(name + " in " + names).isEqualTo(expected);
            }
        }
    }

    @Test
    void namesThatBeginAlikeInManyCasesCostFewReads() {
        for (int i = 1024; i < 2048; i++) {
            names.add(Integer.toBinaryString(i).replace('0', 'a').replace('1', 'A') + "aaaab");
        }
        assertThat(all("a".repeat(15) + "c", 128)).isEmpty();
        assertThat(reads).isLessThanOrEqualTo(128);
        assertThat(all("a".repeat(15) + "c", Long.MAX_VALUE)).isEmpty();
        assertThat(reads).isLessThanOrEqualTo(names.size() + 2);
    }

    @Test
    void theRequestedSpellingCostsOneRead() {
        names.addAll(List.of("ORDERS", "Orders", "orders"));
        assertThat(all("Orders", Long.MAX_VALUE).findFirst()).contains("Orders");
        assertThat(reads).isOne();
    }
}
