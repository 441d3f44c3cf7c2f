package io.althing.server.bootstrap;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.althing.node.MemberStartException;
import io.althing.platform.encoding.Since;
import io.althing.platform.state.Table;
import io.althing.platform.state.TypedStateMachine;
import io.althing.store.auth.RangePermission;
import io.althing.store.command.ModuleResponse;
import io.althing.store.module.KeyspaceView;
import io.althing.store.module.StateMachineModules;
import io.althing.store.module.Workspace;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.DayOfWeek;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PluginSchemasTest {
    record Item(String text, long due) {}

    record Appended(String text, long due, String owner) {}

    record Inserted(String text, long priority, long due) {}

    record Required(String text, long due, DayOfWeek day) {}

    record Later(String text, long due, @Since(99) String owner) {}

    record Unfit(Instant due) {}

    @TempDir
    Path directory;

    /// Has a constant that cannot be initialised, as a feature would.
    private static final class Clashing {
        static final TypedStateMachine<String> MACHINE =
                plugin("todo", items(Item.class), Table.ofKeys(1, "tags", String.class));
    }

    private static TypedStateMachine<String> plugin(String name, Table<?, ?>... tables) {
        return new TypedStateMachine<>(200, name, String.class, List.of(tables)) {
            @Override
            protected ModuleResponse execute(String operation, Workspace keys) {
                throw new UnsupportedOperationException();
            }

            @Override
            protected List<RangePermission> permissionsOf(String operation, KeyspaceView keys) {
                return List.of();
            }
        };
    }

    private void start(Table<?, ?> table) throws MemberStartException {
        PluginSchemas.check(StateMachineModules.of(plugin("todo", table)), directory)
                .store();
    }

    @Test
    void aNumberThatIsTakenIsAClearError() {
        assertThatThrownBy(() -> PluginSchemas.load(() -> StateMachineModules.of(Clashing.MACHINE)))
                .isInstanceOf(MemberStartException.class)
                .hasMessageStartingWith(
                        "a feature cannot be used: the tables items and tags of todo have the same number 1");
        assertThatThrownBy(() -> PluginSchemas.load(() -> StateMachineModules.of(plugin("todo"), plugin("notes"))))
                .isInstanceOf(MemberStartException.class)
                .hasMessageContainingAll("todo (number 200", "notes (number 200");
    }

    private static <V> Table<Long, V> items(Class<V> type) {
        return Table.of(1, "items", Long.class, type);
    }

    /// Starts with [Item], and then with a record that has taken its place.
    private void change(Class<?> type) throws MemberStartException, IOException {
        Path file = directory.resolve("schema-200.txt");
        Files.deleteIfExists(file);
        start(items(Item.class));
        Files.writeString(file, Files.readString(file).replace("Test.Item", "Test." + type.getSimpleName()));
        start(items(type));
    }

    @Test
    void aFieldWithADefaultCanBeAppended() throws Exception {
        change(Appended.class);
        start(items(Appended.class));
    }

    @Test
    void whatWouldMisreadStoredDataIsRefusedAtTheStart() throws Exception {
        start(items(Item.class));
        var index = Table.ofKeys(2, "by text", String.class);
        assertThatThrownBy(() -> start(items(Item.class).indexedBy(index, (_, item) -> List.of(item.text))))
                .hasMessageContaining("removed or changed: state machine 200: 1 items");
        assertThatThrownBy(() -> change(Inserted.class))
                .isInstanceOf(MemberStartException.class)
                .hasMessageContaining("removed or changed: PluginSchemasTest.Inserted: 2 due long");
        assertThatThrownBy(() -> change(Required.class)).hasMessageContaining("must be @Nullable");
        assertThatThrownBy(() -> change(Later.class)).hasMessageContaining("has no such feature level");
        assertThatThrownBy(() -> change(Unfit.class)).hasMessageContaining("cannot store java.time.Instant");
    }
}
