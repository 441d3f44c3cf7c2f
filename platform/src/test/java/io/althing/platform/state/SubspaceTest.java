package io.althing.platform.state;

import static io.althing.platform.Notes.BY_AUTHOR;
import static io.althing.platform.Notes.NOTES;
import static org.assertj.core.api.Assertions.assertThat;

import io.althing.platform.Notes.Note;
import io.althing.store.Store;
import io.althing.store.auth.RangePermission;
import io.althing.store.command.ModuleResponse;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.data.KeyValue;
import io.althing.store.engine.MemoryDirectory;
import io.althing.store.module.KeyspaceView;
import io.althing.store.module.StateMachineModules;
import io.althing.store.module.Workspace;
import io.althing.store.watch.KeyEvent;
import java.util.List;
import org.junit.jupiter.api.Test;

class SubspaceTest {
    private static final Table<String, Subspace.Rows> BOOKS = Table.ofSubspaces(1, "books", String.class);

    /// Writes a note into the book of its author.
    private static final class Books extends TypedStateMachine<String> {
        Books() {
            super(200, "books", String.class, List.of(BOOKS));
        }

        @Override
        protected ModuleResponse execute(String author, Workspace keys) {
            NOTES.put(new Subspace(BOOKS, author).in(keys), "first", new Note(author, ""));
            return new ModuleResponse() {};
        }

        @Override
        protected List<RangePermission> permissionsOf(String author, KeyspaceView keys) {
            return ONLY_CONTROLLERS;
        }
    }

    @Test
    void eachSubspaceHasItsOwnRowsAndIndexes() {
        var books = new Books();
        var store = Store.open(new MemoryDirectory().open(), StateMachineModules.of(books));
        store.apply(1, 1, 1_000, List.of(books.command("ann"), books.command("anna")));
        store.publish();
        KeyspaceView keys = store.keys(books.number());
        books.checkInvariants(keys);

        var ann = new Subspace(BOOKS, "ann");
        assertThat(NOTES.all().values(ann.in(keys), 10)).containsExactly(new Note("ann", ""));
        assertThat(BY_AUTHOR.all().count(ann.in(keys))).isOne();
        assertThat(ann.in(keys).count(new KeyRange(Bytes.EMPTY, null))).isEqualTo(2);
        KeyValue pair = keys.range(ann.outer(NOTES.all().range()), 10).getLast();
        assertThat(NOTES.rowOf(ann.inner(new KeyEvent(false, pair, null)).pair())
                        .key())
                .isEqualTo("first");
    }
}
