package io.althing.platform.encoding;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class KeyCodecTest {
    record Place(String name, long number) {}

    record Key(Place place, Bytes rest) {}

    sealed interface Task {
        record Send(String topic, int queue) implements Task {}

        record Stop() implements Task {}
    }

    record Due(long millis, Task task) {}

    private final KeyCodec<Key> codec = new KeyCodec<>(7, Key.class);

    private static String text(Random random) {
        var text = new StringBuilder();
        random.ints(random.nextInt(4), 0, 4).forEach(each -> text.append("\0\1\2a".charAt(each)));
        return text.toString();
    }

    @Test
    void bytesSortLikeThePartsAndPrefixesHoldExactlyTheirKeys() {
        var random = new Random(1);
        var keys = new ArrayList<Key>();
        for (int i = 0; i < 3_000; i++) {
            long number = i < 2 ? Long.MAX_VALUE + i : random.nextLong() >> random.nextInt(64);
            keys.add(new Key(new Place(text(random), number), Bytes.utf8(text(random))));
        }
        keys.sort(Comparator.comparing((Key key) -> key.place.name)
                .thenComparingLong(key -> key.place.number)
                .thenComparing(Key::rest));
        List<Bytes> encoded =
                keys.stream().map(key -> codec.encode(key).bytes()).toList();
        assertThat(encoded).isSorted();
        assertThat(encoded.stream().map(codec::decode)).containsExactlyElementsOf(keys);
        for (String name : List.of("", "\0", "\1", "a\0")) {
            var whole = KeyRange.prefix(codec.prefix(new Object[] {name}, false));
            var open = KeyRange.prefix(codec.prefix(new Object[] {name}, true));
            for (int i = 0; i < keys.size(); i++) {
                assertThat(whole.contains(encoded.get(i)))
                        .isEqualTo(keys.get(i).place.name.equals(name));
                assertThat(open.contains(encoded.get(i)))
                        .isEqualTo(keys.get(i).place.name.startsWith(name));
            }
        }
    }

    @Test
    void aUuidTakesSixteenBytes() {
        var ids = new KeyCodec<>(9, UUID.class);
        Bytes key = ids.encode(new UUID(-2, 1)).bytes();
        assertThat(HexFormat.of().formatHex(key.array())).isEqualTo("09fffffffffffffffe0000000000000001");
        assertThat(ids.decode(key)).isEqualTo(new UUID(-2, 1));
    }

    @Test
    void aPrefixNamesRecordsAsAWholeOrByTheirParts() {
        var tasks = new KeyCodec<>(9, Due.class);
        var due = new Due(300, new Task.Send("t", 1));
        Bytes key = tasks.encode(due).bytes();
        assertThat(HexFormat.of().formatHex(key.array())).isEqualTo("0982012c95f374008101");
        assertThat(tasks.decode(key)).isEqualTo(due);
        assertThat(tasks.prefix(new Object[] {due}, false)).isEqualTo(key);
        assertThat(tasks.prefix(new Object[] {300, Task.Send.class, "t", 1}, false))
                .isEqualTo(key);
        assertThat(codec.prefix(new Object[] {new Place("a", 1)}, false))
                .isEqualTo(codec.prefix(new Object[] {"a", 1}, false));
        assertThatThrownBy(() -> codec.prefix(new Object[] {"a", "b"}, false))
                .hasMessage("part 2 of a key KeyCodecTest.Key is long, not String");
    }
}
