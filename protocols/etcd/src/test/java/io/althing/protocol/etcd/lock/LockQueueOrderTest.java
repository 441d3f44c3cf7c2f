package io.althing.protocol.etcd.lock;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.store.data.Bytes;
import io.althing.store.data.KeyValue;
import io.althing.store.memory.HeapShare;
import io.althing.store.memory.MemoryPools;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

class LockQueueOrderTest {
    private final LockQueueOrder order =
            new LockQueueOrder(new MemoryPools().get(HeapShare.WATCHES).open(""));

    private static KeyValue pair(String key, long create, long mod) {
        return new KeyValue(Bytes.utf8(key), create, mod, 1, Bytes.utf8("v" + mod), 0);
    }

    @Test
    void theKeyThatWasCreatedFirstIsAtTheHead() {
        order.replace(List.of(pair("a", 7, 7), pair("b", 5, 9)));
        assertThat(order.head()).isEqualTo(pair("b", 5, 9));
        order.remove(Bytes.utf8("b"));
        assertThat(order.head()).isEqualTo(pair("a", 7, 7));
        order.remove(Bytes.utf8("a"));
        assertThat(order.head()).isNull();
    }

    @Test
    void aChangedKeyKeepsItsPlaceAndARecreatedKeyDoesNot() {
        order.replace(List.of(pair("a", 5, 5), pair("b", 6, 6)));
        order.put(pair("a", 5, 8));
        assertThat(order.head()).isEqualTo(pair("a", 5, 8));
        order.put(pair("a", 9, 9));
        assertThat(order.head()).isEqualTo(pair("b", 6, 6));
        assertThat(order.createRevision(Bytes.utf8("a"))).isEqualTo(9);
        assertThat(order.createRevision(Bytes.utf8("c"))).isZero();
    }

    /// The model searches all keys each time.
    @Test
    void behavesLikeASimpleModel() {
        Random random = new Random(11);
        Map<Bytes, KeyValue> model = new HashMap<>();
        for (long revision = 2; revision < 20_000; revision++) {
            String key = "k" + random.nextInt(30);
            KeyValue known = model.get(Bytes.utf8(key));
            if (random.nextInt(3) == 0) {
                model.remove(Bytes.utf8(key));
                order.remove(Bytes.utf8(key));
            } else {
                KeyValue next = pair(key, known == null ? revision : known.createRevision(), revision);
                model.put(next.key(), next);
                order.put(next);
            }
            long first = model.values().stream()
                    .mapToLong(KeyValue::createRevision)
                    .min()
                    .orElse(0);
            KeyValue head = order.head();
            assertThat(head == null ? 0 : head.createRevision()).isEqualTo(first);
            assertThat(order.createRevision(Bytes.utf8(key)))
                    .isEqualTo(
                            model.containsKey(Bytes.utf8(key))
                                    ? model.get(Bytes.utf8(key)).createRevision()
                                    : 0);
        }
    }
}
