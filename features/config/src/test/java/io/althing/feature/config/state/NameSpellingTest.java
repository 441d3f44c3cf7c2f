package io.althing.feature.config.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.data.KeyValue;
import io.althing.store.module.KeyspaceView;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class NameSpellingTest {
    private final TreeSet<Bytes> keys = new TreeSet<>();
    private int reads;

    private void store(String name) {
        keys.add(Bytes.wrap(ConfigKeys.prefix(ConfigKeys.CURRENT, List.of("org", name, "dev"))));
    }

    private Optional<String> find(String name) {
        reads = 0;
        var view = (KeyspaceView) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {KeyspaceView.class}, (_, _, arguments) -> {
                    reads++;
                    var range = (KeyRange) arguments[0];
                    Bytes first = keys.ceiling(range.from());
                    return first != null && range.contains(first)
                            ? List.of(new KeyValue(first, 1, 1, 1, Bytes.EMPTY, 0))
                            : List.of();
                });
        return new NameSpelling(view).of(List.of("org"), name);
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
        var names = new TreeSet<String>();
        for (int i = 0; i < 300; i++) {
            String stored = name(random);
            names.add(stored);
            store(stored);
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
            store(Integer.toBinaryString(i).replace('0', 'a').replace('1', 'A') + "aaaab");
        }
        assertThat(find("a".repeat(15) + "c")).isEmpty();
        assertThat(reads).isLessThanOrEqualTo(128);
    }
}
