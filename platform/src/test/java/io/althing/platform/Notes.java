package io.althing.platform;

import io.althing.platform.state.Empty;
import io.althing.platform.state.Refusal;
import io.althing.platform.state.Table;
import io.althing.platform.state.Timer;
import io.althing.platform.state.TypedStateMachine;
import io.althing.store.auth.RangePermission;
import io.althing.store.command.ModuleResponse;
import io.althing.store.data.Bytes;
import io.althing.store.module.KeyspaceView;
import io.althing.store.module.Workspace;
import java.util.List;
import java.util.function.Consumer;

/// A state machine for the tests of the platform: notes with an author, and timers that delete them.
public final class Notes extends TypedStateMachine<Notes.Operation> {
    public record Note(String author, String text) {}

    public record ByAuthor(String author, String name) {}

    public record Expiry(long dueMillis, String name) implements Timer {}

    public static final Table<ByAuthor, Empty> BY_AUTHOR = Table.ofKeys(2, "by author", ByAuthor.class);
    public static final Table<String, Note> NOTES = Table.of(1, "notes", String.class, Note.class)
            .indexedBy(BY_AUTHOR, (name, note) -> List.of(new ByAuthor(note.author, name)));
    public static final Table<Expiry, Empty> EXPIRIES = Table.ofKeys(3, "expiries", Expiry.class);
    public static final Notes MACHINE = new Notes(_ -> {});

    public sealed interface Operation {}

    /// Is refused after the write if the text is "refuse".
    public record Write(String name, Note note, long lease, long expiresMillis) implements Operation {
        public Write(String name, String author, String text) {
            this(name, new Note(author, text), 0, 0);
        }
    }

    public record Expire() implements Operation {}

    /// Runs the action that the state machine was created with.
    public record Act() implements Operation {}

    public record Done() implements ModuleResponse {}

    private final Consumer<Workspace> action;

    public Notes(Consumer<Workspace> action) {
        super(201, "notes", Operation.class, List.of(NOTES, EXPIRIES));
        this.action = action;
    }

    @Override
    protected ModuleResponse execute(Operation operation, Workspace keys) {
        switch (operation) {
            case Write(var name, var note, long lease, long expiresMillis) -> {
                NOTES.put(keys, name, note, lease);
                if (expiresMillis != 0) {
                    EXPIRIES.add(keys, new Expiry(expiresMillis, name));
                }
                if (note.text.equals("refuse")) {
                    throw Refusal.Kind.ABORTED.because("the text asks for it");
                }
            }
            case Expire() -> Timer.runDue(EXPIRIES, keys, 2, each -> NOTES.delete(keys, each.name));
            case Act() -> action.accept(keys);
        }
        return new Done();
    }

    @Override
    protected List<RangePermission> permissionsOf(Operation operation, KeyspaceView keys) {
        return operation instanceof Write write
                ? RangePermission.writing(List.of(Bytes.utf8(write.name)))
                : ONLY_CONTROLLERS;
    }
}
