package io.althing.feature.consul.state;

import io.althing.feature.consul.state.ConsulResponse.OperationError;
import io.althing.feature.consul.state.ConsulResponse.Reason;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Executes operations on keys: all of them or none. After one that fails, the others are executed,
/// too, so that the client learns all errors.
final class KvTransaction {
    /// Every member reads the results, only one sends them.
    private static final long RESULT_BYTES_MAX = 32L << 20;

    private static final int ENTRY_OVERHEAD_BYTES = 100;

    private final ConsulView view;
    private final @Nullable KvWriter writer;
    private long resultBytes;

    /// @param writer null if all operations only read
    KvTransaction(ConsulView view, @Nullable KvWriter writer) {
        this.view = view;
        this.writer = writer;
    }

    ConsulResponse execute(List<KvOperation> operations) {
        var results = new ArrayList<List<KvEntry>>(operations.size());
        var errors = new ArrayList<OperationError>();
        // A write makes all its checks before it changes anything, so a single one needs no savepoint.
        var savepoint = writer != null && operations.size() > 1 ? writer.savepoint() : null;
        for (int i = 0; i < operations.size(); i++) {
            try {
                results.add(execute(operations.get(i)));
            } catch (RefusedException e) {
                errors.add(new OperationError(i, e.reason));
            }
        }
        if (errors.isEmpty()) {
            return new ConsulResponse.Done(view.revision(), results);
        }
        if (savepoint != null) {
            savepoint.run();
        }
        return new ConsulResponse.Failed(errors);
    }

    private List<KvEntry> execute(KvOperation operation) throws RefusedException {
        String key = operation.key();
        return switch (operation.verb()) {
            case GET -> List.of(read(existing(key)));
            case GET_OR_EMPTY -> {
                var entry = view.entry(key);
                yield List.of(entry == null ? KvEntry.missing(key) : read(entry));
            }
            case GET_TREE -> readTree(key);
            case CHECK_INDEX -> {
                var entry = existing(key);
                require(entry.changeRevision() == operation.index(), Reason.CHANGED);
                yield List.of(entry.withoutValue());
            }
            case CHECK_SESSION -> {
                var entry = existing(key);
                var session = operation.session();
                require(session != null && session.equals(entry.session()), Reason.LOCK_NOT_HELD);
                yield List.of(entry.withoutValue());
            }
            case CHECK_NOT_EXISTS -> {
                require(view.entry(key) == null, Reason.KEY_EXISTS);
                yield List.of();
            }
            case SET, CAS, LOCK, UNLOCK, DELETE, DELETE_TREE, DELETE_CAS -> {
                if (writer == null) {
                    throw new IllegalArgumentException(operation.verb() + " writes: send a request");
                }
                yield writer.write(operation);
            }
        };
    }

    private KvEntry existing(String key) throws RefusedException {
        var entry = view.entry(key);
        if (entry == null) {
            throw new RefusedException(Reason.NO_SUCH_KEY);
        }
        return entry;
    }

    private List<KvEntry> readTree(String prefix) throws RefusedException {
        var entries = new ArrayList<KvEntry>();
        String last = null;
        while (true) {
            // One by one: each may be large.
            var next = view.entries(prefix, last, 1);
            if (next.isEmpty()) {
                return entries;
            }
            entries.add(read(next.getFirst()));
            last = next.getFirst().key();
        }
    }

    private KvEntry read(KvEntry entry) throws RefusedException {
        resultBytes +=
                ENTRY_OVERHEAD_BYTES + entry.key().length() + entry.value().length();
        require(resultBytes <= RESULT_BYTES_MAX, Reason.RESULT_TOO_LARGE);
        return entry;
    }

    static void require(boolean holds, Reason otherwise) throws RefusedException {
        if (!holds) {
            throw new RefusedException(otherwise);
        }
    }

    /// An operation is refused and has changed nothing.
    static final class RefusedException extends Exception {
        private static final long serialVersionUID = 1L;

        private final Reason reason;

        RefusedException(Reason reason) {
            super(null, null, false, false);
            this.reason = reason;
        }
    }
}
