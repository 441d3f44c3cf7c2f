package io.althing.example.todo;

import io.althing.platform.encoding.Validated;
import io.althing.platform.state.Empty;
import io.althing.platform.state.Refusal;
import io.althing.platform.state.Retention;
import io.althing.platform.state.Table;
import io.althing.platform.state.Timer;
import io.althing.platform.state.TypedStateMachine;
import io.althing.store.auth.RangePermission;
import io.althing.store.command.ModuleResponse;
import io.althing.store.data.Bytes;
import io.althing.store.module.KeyspaceView;
import io.althing.store.module.Workspace;
import java.util.List;

final class TodoState extends TypedStateMachine<TodoState.Operation> {
    record Item(String text, long dueMillis, boolean isOverdue) {}

    record Deadline(long dueMillis, long id) implements Timer {}

    sealed interface Operation {}

    record Add(String text, long dueInMillis) implements Operation, Validated {
        @Override
        public void validate() {
            if (text.isEmpty() || text.length() > 200) {
                throw new IllegalArgumentException("the text of an item has 1 to 200 characters");
            }
        }
    }

    record Finish(long id) implements Operation {}

    record MarkOverdue() implements Operation {}

    record Done(long revision) implements ModuleResponse {}

    static final Table<Deadline, Empty> DEADLINES = Table.ofKeys(2, "deadlines", Deadline.class);
    static final Table<Long, Item> ITEMS = Table.of(1, "items", Long.class, Item.class)
            .indexedBy(DEADLINES, (id, item) -> item.isOverdue ? List.of() : List.of(new Deadline(item.dueMillis, id)))
            .retention(Retention.ownedByUsers("A user finishes the item."));

    static final TodoState MACHINE = new TodoState();

    private TodoState() {
        super(200, "todo", Operation.class, List.of(ITEMS));
    }

    @Override
    protected Done execute(Operation operation, Workspace keys) {
        switch (operation) {
            case Add(var text, long dueInMillis) ->
                ITEMS.put(keys, keys.nextRevision(), new Item(text, keys.timeAfter(dueInMillis), false));
            case Finish(long id) -> {
                existing(keys, id);
                ITEMS.delete(keys, id);
            }
            case MarkOverdue() ->
                Timer.runDue(
                        DEADLINES,
                        keys,
                        100,
                        due -> ITEMS.put(keys, due.id, new Item(existing(keys, due.id).text, due.dueMillis, true)));
        }
        return new Done(keys.revision());
    }

    private static Item existing(KeyspaceView keys, long id) {
        if (ITEMS.get(keys, id) instanceof Item item) {
            return item;
        }
        throw Refusal.Kind.NOT_FOUND.because("there is no item " + id + ": list the items");
    }

    @Override
    protected List<RangePermission> permissionsOf(Operation operation, KeyspaceView keys) {
        return switch (operation) {
            case Add add -> RangePermission.writing(List.of(keyOf(add.text)));
            case Finish(long id) ->
                RangePermission.writing(List.of(keyOf(ITEMS.get(keys, id) instanceof Item item ? item.text : "")));
            case MarkOverdue() -> ONLY_CONTROLLERS;
        };
    }

    static Bytes keyOf(String text) {
        return Bytes.utf8("todo/" + text);
    }
}
