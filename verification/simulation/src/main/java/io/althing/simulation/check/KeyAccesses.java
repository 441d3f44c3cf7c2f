package io.althing.simulation.check;

import io.althing.simulation.workload.RecordedCall;
import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import io.althing.store.command.KeyOperation;
import io.althing.store.command.RangeQuery;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyValue;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The values that one call read and wrote, by key and without revisions. Checkers that do not rely
/// on revisions use it.
final class KeyAccesses {
    /// The value that stands for a key that does not exist.
    static final String NOTHING = "";

    final RecordedCall recordedCall;

    /// The values that the call read, by key. A read of a key that the call has already written is
    /// left out.
    final Map<String, String> reads = new TreeMap<>();

    /// The last value that the call wrote to each key.
    final Map<String, String> writes = new TreeMap<>();

    private final Set<String> keys;

    /// Extracts the reads and writes of a call.
    ///
    /// @param keys all keys that the run uses; other keys are ignored
    KeyAccesses(RecordedCall recordedCall, Set<String> keys) {
        this.recordedCall = recordedCall;
        this.keys = keys;
        CommandResult commandResult = recordedCall.result();
        if (commandResult != null) {
            if (recordedCall.query != null) {
                read(recordedCall.query, commandResult);
            } else if (recordedCall.command instanceof KeyOperation keyOperation) {
                did(keyOperation, commandResult);
            }
        } else if (recordedCall.ending() == RecordedCall.Ending.UNKNOWN
                && recordedCall.command instanceof KeyOperation keyOperation) {
            perhapsDid(keyOperation);
        }
    }

    /// Returns the keys of [KeyValueWorkload]. Lock keys are left out: leases delete them without
    /// any call.
    static Set<String> keys(List<RecordedCall> recordedCalls) {
        Set<String> keys = new TreeSet<>();
        for (RecordedCall recordedCall : recordedCalls) {
            if (recordedCall.command instanceof KeyOperation keyOperation) {
                collect(keyOperation, keys);
            }
        }
        return keys;
    }

    private static void collect(KeyOperation keyOperation, Set<String> keys) {
        switch (keyOperation) {
            case Command.Put put -> {
                if (put.lease() == 0) {
                    keys.add(put.key().toString());
                }
            }
            case Command.Transaction transaction -> {
                transaction.success().forEach(each -> collect(each, keys));
                transaction.failure().forEach(each -> collect(each, keys));
            }
            default -> {}
        }
    }

    private void did(KeyOperation keyOperation, CommandResult commandResult) {
        switch (keyOperation) {
            case Command.Put put
            when commandResult instanceof CommandResult.Put(var revision, var previous) -> {
                see(put.key().toString(), value(previous));
                leave(put.key().toString(), put.value().toString());
            }
            case Command.DeleteRange delete
            when commandResult instanceof CommandResult.Deleted deleted -> {
                String key = delete.range().from().toString();
                see(
                        key,
                        deleted.previous().isEmpty()
                                ? NOTHING
                                : value(deleted.previous().getFirst()));
                leave(key, NOTHING);
            }
            case RangeQuery query -> read(query, commandResult);
            case Command.Transaction transaction
            when commandResult instanceof CommandResult.Transaction answer -> {
                List<KeyOperation> branch = answer.isSucceeded() ? transaction.success() : transaction.failure();
                for (int i = 0; i < branch.size(); i++) {
                    did(branch.get(i), answer.commandResults().get(i));
                }
            }
            default -> {}
        }
    }

    private void read(RangeQuery query, CommandResult commandResult) {
        if (query.revision() > 0 || !(commandResult instanceof CommandResult.Range range)) {
            return;
        }
        Map<String, String> there = new TreeMap<>();
        for (KeyValue pair : range.pairs()) {
            there.put(pair.key().toString(), pair.value().toString());
        }
        for (String key : keys) {
            if (query.range().contains(Bytes.utf8(key))) {
                see(key, there.getOrDefault(key, NOTHING));
            }
        }
    }

    private void see(String key, String value) {
        if (keys.contains(key) && !writes.containsKey(key)) {
            reads.putIfAbsent(key, value);
        }
    }

    private void leave(String key, String value) {
        if (keys.contains(key)) {
            writes.put(key, value);
        }
    }

    /// Records the writes that a call without a response may have made. For a transaction, these
    /// are the writes of both branches.
    private void perhapsDid(KeyOperation keyOperation) {
        switch (keyOperation) {
            case Command.Put put -> leave(put.key().toString(), put.value().toString());
            case Command.DeleteRange delete -> leave(delete.range().from().toString(), NOTHING);
            case Command.Transaction transaction -> {
                transaction.success().forEach(this::perhapsDid);
                transaction.failure().forEach(this::perhapsDid);
            }
            case RangeQuery query -> {}
        }
    }

    private static String value(@Nullable KeyValue pair) {
        return pair == null ? NOTHING : pair.value().toString();
    }
}
