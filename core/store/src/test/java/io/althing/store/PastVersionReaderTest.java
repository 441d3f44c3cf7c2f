package io.althing.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import io.althing.store.command.KeyOperation;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyValue;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/// Reads of an older revision, of keys that have changed a thousand times since.
class PastVersionReaderTest {
    private final StoreFixture storeFixture = new StoreFixture();
    private final Random random = new Random(3);
    private final TreeMap<Long, List<KeyValue>> states = new TreeMap<>();

    private void remember() {
        states.put(
                storeFixture.store.revision(),
                storeFixture.range(StoreFixture.all()).pairs());
    }

    private void assertThatThePastIsAsItWas() {
        for (var state : states.tailMap(storeFixture.store.compactedRevision()).entrySet()) {
            var all = (CommandResult.Range)
                    storeFixture.store.range(StoreFixture.atRevision(StoreFixture.all(), state.getKey()));
            assertThat(all.pairs()).as("at %s", state.getKey()).isEqualTo(state.getValue());
            for (String key : List.of("a", "b", "c", "d")) {
                var one = (CommandResult.Range) storeFixture.at(key, state.getKey());
                assertThat(one.pairs())
                        .as("%s at %s", key, state.getKey())
                        .isEqualTo(state.getValue().stream()
                                .filter(pair -> pair.key().equals(Bytes.utf8(key)))
                                .toList());
            }
        }
    }

    @Test
    void everyRevisionThatIsNotCompactedIsReadable() {
        remember();
        for (int i = 0; i < 3_000; i++) {
            switch (random.nextInt(600)) {
                case 0 -> storeFixture.delete("a");
                case 1 -> storeFixture.delete("b");
                case 2 -> storeFixture.delete("c");
                case 3 ->
                    storeFixture.apply(StoreFixture.always(
                            StoreFixture.putOf("d", "in a transaction"), StoreFixture.deleteOf("a")));
                default -> storeFixture.put(random.nextInt(3) == 0 ? "b" : "a", "" + i);
            }
            remember();
        }
        storeFixture.put("c", "last");
        remember();
        assertThatThePastIsAsItWas();

        storeFixture.apply(new Command.Compact(1_500));
        assertThatThePastIsAsItWas();
        storeFixture.sweep();
        assertThatThePastIsAsItWas();

        storeFixture.store.flush();
        storeFixture.store = Store.open(storeFixture.home.open());
        assertThatThePastIsAsItWas();
    }

    /// A nested transaction may delete and create a key within one revision.
    @Test
    void aKeyRecreatedWithinOneRevisionKeepsItsHistory() {
        storeFixture.put("a", "before");
        long past = storeFixture.store.revision();
        var away = StoreFixture.always(StoreFixture.deleteOf("a"));
        var back = StoreFixture.always(StoreFixture.putOf("a", "after"));
        var answer = storeFixture.apply(StoreFixture.always(away, back));
        assertThat(answer).isInstanceOf(CommandResult.Transaction.class);

        var now = storeFixture.range(StoreFixture.single("a")).pairs().getFirst();
        assertThat(now.version()).isEqualTo(1);
        assertThat(now.value()).isEqualTo(Bytes.utf8("after"));
        var then = (CommandResult.Range) storeFixture.at("a", past);
        assertThat(then.pairs()).extracting(KeyValue::value).containsExactly(Bytes.utf8("before"));
        storeFixture.apply(new Command.Compact(past));
        storeFixture.sweep();
        assertThat(storeFixture.at("a", past)).isEqualTo(new CommandResult.Range(past + 1, then.pairs(), 1, false));
    }

    @Test
    void compactionPassesARevisionWithVeryManyKeys() {
        KeyOperation[] puts = new KeyOperation[10_001];
        Arrays.setAll(puts, i -> StoreFixture.putOf("key" + i, ""));
        storeFixture.apply(StoreFixture.always(puts));
        storeFixture.put("a", "1");
        storeFixture.put("a", "2");
        storeFixture.apply(new Command.Compact(storeFixture.store.revision()));
        int steps = 0;
        while (storeFixture.store.maintenance().compactStep()) {
            assertThat(++steps).isLessThan(10);
        }
        assertThat(storeFixture.store.compactedVersions()).isEqualTo(1);
        assertThat(storeFixture.range(StoreFixture.all()).pairs()).hasSize(10_002);
    }
}
