package io.althing.platform.encoding;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;

class SchemaTest {
    record Key(String name, long number) {}

    record LongerKey(String name, long number, int part) {}

    record KeyWithList(List<String> names) {}

    record Item(String text, long count) {}

    record Forgotten(String text, long count, long quota) {}

    record Declared(String text, long count, @Since(2) List<Key> more) {}

    record Reordered(long count, String text) {}

    private static List<String> lines(Class<?> key, Class<?> value) {
        var schema = new Schema(200, "test", new ValueCodec<>(String.class));
        schema.addTable(1, "items", 1, new KeyCodec<>(1, key), new ValueCodec<>(value), List.of());
        return schema.lines().stream()
                .map(line -> line.replace("SchemaTest." + value.getSimpleName(), "Item"))
                .toList();
    }

    private static List<String> violations(Class<?> key, Class<?> value, int newestLevel) {
        return Schema.violations(lines(Key.class, Item.class), 1, lines(key, value), newestLevel);
    }

    @Test
    void eachElementHasALine() {
        assertThat(lines(Key.class, Item.class))
                .containsExactly(
                        "state machine 200: test applies text since 1",
                        "state machine 200: 1 items (name text, number long) -> Item since 1",
                        "Item: 1 text text since 1",
                        "Item: 2 count long since 1");
    }

    @Test
    void aNewFieldNeedsANewLevel() {
        assertThat(violations(Key.class, Forgotten.class, 2))
                .containsExactly("what is new needs @Since(2): Item: 3 quota long since 1");
        assertThat(violations(Key.class, Declared.class, 1))
                .singleElement()
                .asString()
                .startsWith("the server has no such feature level");
        assertThat(violations(Key.class, Declared.class, 2)).isEmpty();
    }

    @Test
    void fieldsAndKeysCannotChange() {
        assertThat(violations(Key.class, Reordered.class, 2)).anyMatch(each -> each.contains("changed: Item: 1 text"));
        assertThat(violations(LongerKey.class, Item.class, 2)).anyMatch(each -> each.contains("changed: state"));
        assertThatThrownBy(() -> lines(KeyWithList.class, Item.class))
                .hasMessage("list<text> cannot be a part of a key");
    }
}
