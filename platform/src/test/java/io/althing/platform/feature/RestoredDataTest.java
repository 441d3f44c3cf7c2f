package io.althing.platform.feature;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.althing.platform.Notes;
import io.althing.store.Store;
import io.althing.store.data.Bytes;
import io.althing.store.engine.MemoryDirectory;
import io.althing.store.module.StateMachineModule;
import io.althing.store.module.StateMachineModules;
import io.althing.store.module.Workspace;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/// A feature that declares nothing but its state machine is checked by a drill.
class RestoredDataTest {
    private record NotesFeature(String name, List<StateMachineModule> stateMachines) implements Feature {}

    /// Writes 100 notes, changes the state, and returns the result of the check.
    private static String check(Consumer<Workspace> change) throws IOException {
        var notes = new Notes(keys -> {
            for (int i = 0; i < 100; i++) {
                Notes.NOTES.put(keys, "note " + i, new Notes.Note("ann", "text"));
            }
            change.accept(keys);
        });
        try (Store store = Store.open(new MemoryDirectory().open(), StateMachineModules.of(notes))) {
            store.apply(1, 1, List.of(notes.command(new Notes.Act())));
            store.publish();
            return new NotesFeature("notes", List.of(notes)).checkRestored(new RestoredData(store, null));
        }
    }

    @Test
    void allRowsAreCounted() throws IOException {
        assertThat(check(_ -> {})).isEqualTo("200 rows");
    }

    @Test
    void aRowThatCannotBeDecodedFails() {
        assertThatIOException()
                .isThrownBy(() -> check(keys -> keys.put(Notes.NOTES.bytesOf("z"), Bytes.utf8("~~~"), 0)))
                .withMessageContaining("a row of notes cannot be read");
    }

    @Test
    void aBrokenInvariantFails() {
        assertThatIOException()
                .isThrownBy(() -> check(keys -> Notes.BY_AUTHOR.delete(keys, new Notes.ByAuthor("ann", "note 7"))))
                .withMessage("the index by author differs from notes");
    }
}
