package io.althing.simulation.check;

import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import io.althing.store.command.KeyCondition;
import io.althing.store.command.KeyOperation;
import io.althing.store.command.RangeQuery;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.data.KeyValue;
import io.althing.store.watch.KeyEvent;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/// A minimal reference model of the store: a sorted map without history. Checks compare the real
/// store's responses with it.
final class StoreModel {
    private final TreeMap<Bytes, KeyValue> state = new TreeMap<>();

    /// The events of the last command.
    private final List<KeyEvent> keyEvents = new ArrayList<>();

    List<KeyValue> pairs(KeyRange range) {
        return state.tailMap(range.from()).values().stream()
                .filter(pair -> range.contains(pair.key()))
                .toList();
    }

    /// Applies an event of the history.
    void apply(KeyEvent keyEvent) {
        if (keyEvent.isDelete()) {
            state.remove(keyEvent.pair().key());
        } else {
            state.put(keyEvent.pair().key(), keyEvent.pair());
        }
    }

    /// Returns the events of the last command, in order. They have not been applied to this model.
    List<KeyEvent> events() {
        return List.copyOf(keyEvents);
    }

    /// Executes a command on a copy of the state and returns its result. Its events are in
    /// [#events].
    CommandResult answer(KeyOperation command, long revision) {
        StoreModel copy = new StoreModel();
        copy.state.putAll(state);
        CommandResult commandResult = copy.execute(command, revision, this);
        keyEvents.clear();
        keyEvents.addAll(copy.keyEvents);
        return commandResult;
    }

    /// Executes an operation on this model.
    ///
    /// @param before the state before the outermost transaction, on which all conditions are evaluated
    private CommandResult execute(KeyOperation operation, long revision, StoreModel before) {
        return switch (operation) {
            case Command.Put put -> put(put, revision);
            case Command.DeleteRange delete -> delete(delete, revision);
            case RangeQuery query -> {
                List<KeyValue> pairs = pairs(query.range());
                yield new CommandResult.Range(revision, pairs, pairs.size(), false);
            }
            case Command.Transaction(var conditions, var success, var failure) -> {
                boolean holds = conditions.stream().allMatch(before::holds);
                List<CommandResult> results = new ArrayList<>();
                for (KeyOperation each : holds ? success : failure) {
                    results.add(execute(each, revision, before));
                }
                yield new CommandResult.Transaction(revision, holds, results);
            }
        };
    }

    private CommandResult put(Command.Put put, long revision) {
        KeyValue before = state.get(put.key());
        KeyValue after = new KeyValue(
                put.key(),
                before == null ? revision : before.createRevision(),
                revision,
                before == null ? 1 : before.version() + 1,
                put.value(),
                put.lease());
        state.put(put.key(), after);
        happens(new KeyEvent(false, after, before));
        return new CommandResult.Put(revision, before);
    }

    /// Records an event, and drops any earlier event of the same key. Only the last change of a key
    /// in a revision is visible.
    private void happens(KeyEvent keyEvent) {
        keyEvents.removeIf(each -> each.pair().key().equals(keyEvent.pair().key()));
        keyEvents.add(keyEvent);
    }

    private CommandResult delete(Command.DeleteRange delete, long revision) {
        List<KeyValue> gone = pairs(delete.range());
        for (KeyValue pair : gone) {
            state.remove(pair.key());
            happens(new KeyEvent(true, new KeyValue(pair.key(), 0, revision, 0, Bytes.EMPTY, 0), pair));
        }
        return new CommandResult.Deleted(revision, gone.size(), gone);
    }

    private boolean holds(KeyCondition keyCondition) {
        KeyValue pair = state.get(keyCondition.range().from());
        if (pair == null && keyCondition.target() == KeyCondition.Target.VALUE) {
            return false;
        }
        int order = switch (keyCondition.target()) {
            case VERSION -> Long.compare(pair == null ? 0 : pair.version(), keyCondition.number());
            case CREATE -> Long.compare(pair == null ? 0 : pair.createRevision(), keyCondition.number());
            case MOD -> Long.compare(pair == null ? 0 : pair.modRevision(), keyCondition.number());
            case LEASE -> Long.compare(pair == null ? 0 : pair.lease(), keyCondition.number());
            case VALUE -> pair == null ? 0 : pair.value().compareTo(keyCondition.value());
        };
        return switch (keyCondition.relation()) {
            case EQUAL -> order == 0;
            case GREATER -> order > 0;
            case LESS -> order < 0;
            case NOT_EQUAL -> order != 0;
        };
    }
}
