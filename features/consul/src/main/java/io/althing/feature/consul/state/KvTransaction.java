package io.althing.feature.consul.state;

import io.althing.feature.consul.state.ConsulResponse.OperationError;
import io.althing.feature.consul.state.ConsulResponse.Reason;
import io.althing.feature.consul.state.ConsulTables.Content;
import io.althing.platform.state.RefusalException;
import io.althing.store.data.Limit;
import io.althing.store.module.KeyspaceView;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Executes the operations of one transaction on keys. If an operation fails, the remaining
/// operations are still executed, so that the client receives all errors. The error messages follow
/// Consul's, because clients compare them.
final class KvTransaction {
    /// The results are limited because every member builds them, although only one member sends
    /// them to the client.
    @Limit(of = "results of a transaction", per = Limit.Per.REQUEST, unit = Limit.Unit.BYTES)
    private static final long RESULT_BYTES_MAX = 32L << 20;

    private static final int ENTRY_OVERHEAD_BYTES = 100;

    private final KeyspaceView keys;
    private final ConsulView view;
    private final @Nullable KvWriter writer;
    private long resultBytes;

    /// @param writer the writer for changes; null for a transaction that only reads
    KvTransaction(KeyspaceView keys, @Nullable KvWriter writer) {
        this.keys = keys;
        this.view = new ConsulView(keys);
        this.writer = writer;
    }

    ConsulResponse execute(List<KvOperation> operations) {
        if (Confirmations.areDue(keys) && !Confirmations.hasAll(keys, KeyScope.of(operations))) {
            return new ConsulResponse.Failed(
                    List.of(new OperationError(0, Confirmations.refusal().refusal())));
        }
        var results = new ArrayList<List<KvEntry>>(operations.size());
        var errors = new ArrayList<OperationError>();
        for (int i = 0; i < operations.size(); i++) {
            try {
                results.add(execute(operations.get(i)));
            } catch (RefusalException e) {
                errors.add(new OperationError(i, e.refusal()));
            }
        }
        return errors.isEmpty() ? new ConsulResponse.Done(keys.revision(), results) : new ConsulResponse.Failed(errors);
    }

    private List<KvEntry> execute(KvOperation operation) {
        String key = operation.key();
        return switch (operation.verb()) {
            case GET -> List.of(read(existing(key)));
            case GET_OR_EMPTY -> {
                var entry = view.entry(key);
                yield List.of(entry == null ? KvEntry.of(key, Content.NONE, 0, 0) : read(entry));
            }
            case GET_TREE -> view.entries(key).map(this::read).toList();
            case CHECK_INDEX -> {
                var entry = existing(key);
                requireIndex(operation, entry);
                yield List.of(entry.withoutValue());
            }
            case CHECK_SESSION -> List.of(held(operation, existing(key)).withoutValue());
            case CHECK_NOT_EXISTS -> {
                if (ConsulTables.ENTRIES.contains(keys, key)) {
                    throw Reason.KEY_EXISTS.because("key \"" + key + "\" exists");
                }
                yield List.of();
            }
            case SET -> List.of(writer().set(operation, view.entry(key)));
            case CAS -> {
                var entry = view.entry(key);
                requireIndex(operation, entry);
                yield List.of(writer().set(operation, entry));
            }
            case LOCK -> List.of(writer().lock(operation, view.entry(key)));
            case UNLOCK -> List.of(writer().unlock(operation, held(operation, view.entry(key))));
            case DELETE -> delete(List.of(key));
            case DELETE_TREE -> delete(view.keys(key, ""));
            case DELETE_CAS -> {
                if (view.entry(key) instanceof KvEntry entry) {
                    requireIndex(operation, entry);
                }
                yield delete(List.of(key));
            }
        };
    }

    private KvWriter writer() {
        if (writer == null) {
            throw new IllegalArgumentException("a read-only transaction cannot have an operation that writes");
        }
        return writer;
    }

    private List<KvEntry> delete(List<String> names) {
        names.forEach(writer()::delete);
        return List.of();
    }

    private KvEntry existing(String key) {
        var entry = view.entry(key);
        if (entry == null) {
            throw Reason.NO_SUCH_KEY.because("key \"" + key + "\" doesn't exist");
        }
        return entry;
    }

    private static void requireIndex(KvOperation operation, @Nullable KvEntry entry) {
        if (operation.index() != (entry == null ? 0 : entry.changeRevision())) {
            throw Reason.CHANGED.because("failed to change key \"" + operation.key() + "\", index is stale");
        }
    }

    /// Returns the entry if the session of the operation holds its lock, and rejects the operation
    /// otherwise.
    private static KvEntry held(KvOperation operation, @Nullable KvEntry entry) {
        if (entry == null || entry.session() == null || !entry.session().equals(operation.session())) {
            throw Reason.LOCK_NOT_HELD.because("the session does not hold the lock of key \"" + operation.key() + "\"");
        }
        return entry;
    }

    private KvEntry read(KvEntry entry) {
        resultBytes +=
                ENTRY_OVERHEAD_BYTES + entry.key().length() + entry.value().length();
        if (resultBytes > RESULT_BYTES_MAX) {
            throw Reason.RESULT_TOO_LARGE.because("the result is too large: read fewer keys");
        }
        return entry;
    }
}
