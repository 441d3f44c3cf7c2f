package io.althing.server.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.store.Store;
import io.althing.store.command.Command;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.engine.MemoryDirectory;
import io.althing.store.module.StateMachineModules;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class StoreComparisonTest {
    /// A store, and a model of its keys.
    private static final class History {
        final Store store = Store.open(new MemoryDirectory().open());
        final Map<String, String> values = new HashMap<>();
        final Set<String> touched = new TreeSet<>();
        final Set<String> deleted = new TreeSet<>();

        void apply(Command command) {
            store.apply(1, store.applied().index() + 1, List.of(command));
            store.publish();
        }

        void put(String key, String value) {
            apply(new Command.Put(Bytes.utf8(key), Bytes.utf8(value), 0, false, false, false));
            values.put(key, value);
            touched.add(key);
        }

        void write(Random random, int writes, String author) {
            for (int i = 0; i < writes; i++) {
                String key = "k" + random.nextInt(12);
                if (random.nextInt(4) > 0) {
                    put(key, author + i);
                } else if (values.remove(key) != null) {
                    apply(new Command.DeleteRange(KeyRange.single(Bytes.utf8(key)), false));
                    touched.add(key);
                    deleted.add(key);
                }
            }
        }

        void compact() {
            apply(new Command.Compact(store.revision()));
            while (!store.isCompactionDone()) {
                store.maintenance().compactStep();
            }
        }

        /// Returns the keys that this side has changed, and that differ at the other side.
        List<String> changedAgainst(History other, Set<String> common) {
            return touched.stream()
                    .filter(key -> values.containsKey(key) || common.contains(key) && !other.deleted.contains(key))
                    .filter(key -> !Objects.equals(values.get(key), other.values.get(key)))
                    .toList();
        }
    }

    private static Comparison compare(History one, History other, int listedMax) {
        return StoreComparison.of(one.store, other.store, StateMachineModules.NONE, listedMax);
    }

    private static List<String> names(Comparison.Side side) {
        return side.newest().stream().map(Comparison.Change::name).sorted().toList();
    }

    @Test
    void eachSideHasTheChangesSinceTheForkAndACompactionHidesNoWrite() {
        for (int seed = 0; seed < 200; seed++) {
            var one = new History();
            var other = new History();
            for (History each : List.of(one, other)) {
                each.put("first", "");
                each.write(new Random(seed), 20, "both");
                each.touched.clear();
                each.deleted.clear();
            }
            long fork = one.store.revision();
            Set<String> common = Set.copyOf(one.values.keySet());
            var random = new Random(~seed);
            one.write(random, random.nextInt(8), "one");
            other.write(random, random.nextInt(8), "other");

            Comparison exact = compare(one, other, 100);
            assertThat(exact.commonRevision()).as("seed %d", seed).isGreaterThanOrEqualTo(fork);
            if (exact.commonRevision() > fork) {
                // Both sides have begun with the same deletion.
                continue;
            }
            assertThat(names(exact.first())).as("seed %d", seed).isEqualTo(one.changedAgainst(other, common));
            assertThat(names(exact.second())).as("seed %d", seed).isEqualTo(other.changedAgainst(one, common));
            assertThat(exact.first().isCertain()).isTrue();

            other.compact();
            Comparison.Side rough = compare(one, other, 100).first();
            List<String> written = names(exact.first()).stream()
                    .filter(one.values::containsKey)
                    .toList();
            assertThat(names(rough)).as("seed %d", seed).containsAll(written);
            if (rough.isCertain()) {
                assertThat(names(rough)).as("seed %d", seed).isSubsetOf(one.touched);
            }
        }
    }

    @Test
    void aWriteThatAClientRepeatsAtTheOtherSideDoesNotHideTheEarlierOnes() {
        var one = new History();
        var other = new History();
        one.put("a", "1");
        other.put("b", "1");
        one.put("repeated", "1");
        other.put("repeated", "1");

        Comparison comparison = compare(one, other, 10);

        assertThat(comparison.commonRevision()).isZero();
        assertThat(names(comparison.first())).containsExactly("a");
    }

    @Test
    void allChangesAreCountedAndOnlyTheNewestAreListed() {
        var one = new History();
        for (int i = 0; i < 1_200; i++) {
            one.put("k" + i, "");
        }

        Comparison.Side side = compare(one, new History(), 2).first();

        assertThat(side.counts()).isEqualTo(Map.of("key", 1_200L));
        assertThat(side.newest()).extracting(Comparison.Change::name).containsExactly("k1199", "k1198");
    }
}
