package io.althing.store;

import io.althing.store.auth.StoredAccessKeys;
import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import io.althing.store.command.CommandResult.Failure;
import io.althing.store.command.EntryResultBudget;
import io.althing.store.command.KeyOperation;
import io.althing.store.command.MemoryBudget;
import io.althing.store.command.RangeQuery;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.data.KeyValue;
import io.althing.store.data.WorkBudget;
import io.althing.store.keyspace.IndexRanges;
import io.althing.store.keyspace.KeyEntry;
import io.althing.store.keyspace.PendingKeyspace;
import io.althing.store.query.ConditionEvaluator;
import io.althing.store.query.RangeReader;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Applies puts, deletions and transactions to the keys of clients.
final class KeyApplier {
    private final PendingState pendingState;
    private final WorkBudget budget;
    private final ModuleApplier modules;
    private final Supplier<EntryResultBudget> answers;
    private final ConditionEvaluator conditionEvaluator;

    /// @param answers returns the budget for the results of the current log entry
    KeyApplier(PendingState pendingState, ModuleApplier modules, Supplier<EntryResultBudget> answers) {
        this.pendingState = pendingState;
        this.budget = pendingState.budget();
        this.modules = modules;
        this.answers = answers;
        this.conditionEvaluator = new ConditionEvaluator(pendingState.source());
    }

    CommandResult apply(Command.Put put) {
        var failure = modules.isReadOnly(put) ? Failure.READ_ONLY : checkPut(put);
        return failure == null ? put(put) : failed(failure);
    }

    CommandResult apply(Command.DeleteRange delete) {
        return modules.isReadOnly(delete) ? failed(Failure.READ_ONLY) : delete(delete);
    }

    /// Applies a transaction in three steps. It evaluates all conditions, including nested ones,
    /// against the state before the transaction. It then validates all chosen operations, and only
    /// then executes them.
    CommandResult apply(Command.Transaction transaction) {
        var path = new Path();
        decide(transaction, path);
        var failure = check(path);
        if (failure != null) {
            return failed(failure);
        }
        boolean isSucceeded = path.decisions.getFirst();
        var commandResults = execute(transaction, path.decisions);
        return new CommandResult.Transaction(pendingState.readRevision(), isSucceeded, commandResults);
    }

    /// Returns the keys of all [StoredAccessKeys].
    List<Bytes> accessKeys() {
        return clients()
                .rangeWithoutValues(KeyRange.prefix(Bytes.utf8(StoredAccessKeys.PREFIX)), Integer.MAX_VALUE)
                .stream()
                .map(KeyValue::key)
                .toList();
    }

    /// The branches chosen in a transaction and those nested in it.
    private static final class Path {
        /// Whether the conditions of each transaction held, in the order of execution.
        final ArrayDeque<Boolean> decisions = new ArrayDeque<>();

        /// The operations that will be executed, in order. A nested transaction is replaced by its
        /// chosen operations.
        final List<KeyOperation> keyOperations = new ArrayList<>();
    }

    private void decide(Command.Transaction transaction, Path path) {
        boolean holds = conditionEvaluator.hold(transaction.keyConditions());
        path.decisions.add(holds);
        for (KeyOperation keyOperation : holds ? transaction.success() : transaction.failure()) {
            if (keyOperation instanceof Command.Transaction nested) {
                decide(nested, path);
            } else {
                path.keyOperations.add(keyOperation);
            }
        }
    }

    /// Validates the chosen operations, and returns the first failure or null. The order is etcd's:
    /// all puts are checked before any read, and the key of a put before its lease. (Outside a
    /// transaction, a put checks its lease first.)
    private @Nullable Failure check(Path path) {
        for (int i = 0; i < path.keyOperations.size(); i++) {
            if (modules.isReadOnly(path.keyOperations.get(i))) {
                return Failure.READ_ONLY;
            }
            if (path.keyOperations.get(i) instanceof Command.Put put) {
                boolean isMissed = needsKey(put) && !exists(put.key(), path, i);
                var failure = isMissed ? Failure.KEY_NOT_FOUND : checkLease(put);
                if (failure != null) {
                    return failure;
                }
            }
        }
        for (KeyOperation keyOperation : path.keyOperations) {
            var failure = keyOperation instanceof RangeQuery query ? checkRange(query) : null;
            if (failure != null) {
                return failure;
            }
        }
        return null;
    }

    /// Returns whether the key will exist when the operation at `position` runs. The last earlier
    /// operation on the key decides. If there is none, the state before the transaction decides.
    private boolean exists(Bytes key, Path path, int position) {
        pendingState.budget().step(position);
        for (int i = position - 1; i >= 0; i--) {
            var keyOperation = path.keyOperations.get(i);
            if (keyOperation instanceof Command.Put put && put.key().equals(key)) {
                return true;
            }
            if (keyOperation instanceof Command.DeleteRange delete
                    && delete.range().contains(key)) {
                return false;
            }
        }
        return pendingState.clients().entry(key) != null;
    }

    private List<CommandResult> execute(Command.Transaction transaction, ArrayDeque<Boolean> decisions) {
        var commandResults = new ArrayList<CommandResult>();
        for (KeyOperation keyOperation : decisions.removeFirst() ? transaction.success() : transaction.failure()) {
            commandResults.add(
                    switch (keyOperation) {
                        case Command.Put put -> put(put);
                        case Command.DeleteRange delete -> delete(delete);
                        case RangeQuery query -> range(query);
                        // etcd leaves the header of a nested response empty, hence revision 0.
                        case Command.Transaction nested -> {
                            boolean isSucceeded = decisions.getFirst();
                            yield new CommandResult.Transaction(0, isSucceeded, execute(nested, decisions));
                        }
                    });
        }
        return commandResults;
    }

    private CommandResult failed(Failure failure) {
        return new CommandResult.Failed(pendingState.revision(), failure);
    }

    private PendingKeyspace clients() {
        return pendingState.clients();
    }

    private @Nullable Failure checkPut(Command.Put put) {
        var failure = checkLease(put);
        boolean isMissed = failure == null && needsKey(put) && clients().entry(put.key()) == null;
        return isMissed ? Failure.KEY_NOT_FOUND : failure;
    }

    private @Nullable Failure checkLease(Command.Put put) {
        if (put.lease() != 0
                && (!pendingState.leases().hasClientLease(put.lease()) || modules.isConcealed(put.lease()))) {
            return Failure.LEASE_NOT_FOUND;
        }
        return null;
    }

    private static boolean needsKey(Command.Put put) {
        return put.keepValue() || put.keepLease();
    }

    private @Nullable Failure checkRange(RangeQuery query) {
        if (query.revision() > pendingState.revision()) {
            return Failure.FUTURE_REVISION;
        }
        return query.revision() > 0 && query.revision() < pendingState.compactedRevision() ? Failure.COMPACTED : null;
    }

    /// Applies a put that has already been validated.
    private CommandResult put(Command.Put put) {
        // The key lookup is most of the cost of a plain put, and the keyspace does it anyway. So look up only if
        // needed.
        var old = put.returnPrevious() || needsKey(put) ? clients().entry(put.key()) : null;
        KeyValue before = old != null && (put.returnPrevious() || put.keepValue())
                ? clients().pair(old)
                : null;
        Bytes value = put.keepValue() && before != null ? before.value() : put.value();
        long lease = put.keepLease() && old != null ? old.lease : put.lease();
        budget.write(put.keepValue() ? value.length() : 0);
        clients().put(put.key(), value, lease, pendingState.nextRevision());
        return new CommandResult.Put(pendingState.readRevision(), put.returnPrevious() ? before : null);
    }

    private CommandResult delete(Command.DeleteRange delete) {
        budget.delete(
                delete.range().isSingle() ? 1 : IndexRanges.count(clients().keys(), delete.range()));
        var entries = clients().entries(delete.range());
        var returned = new ArrayList<KeyValue>();
        for (KeyEntry entry : delete.returnPrevious() ? entries : List.<KeyEntry>of()) {
            if (!answers.get().tryReserve(MemoryBudget.PAIR_BYTES + entry.sizeBytes())) {
                break;
            }
            budget.load(entry.valueBytes, true);
            returned.add(entry.withoutValue());
        }
        List<KeyValue> previous =
                answers.get().isExceeded() ? List.of() : clients().withValues(returned);
        pendingState.deleter.delete(delete.range(), entries, pendingState.nextRevision());
        return new CommandResult.Deleted(pendingState.readRevision(), entries.size(), previous);
    }

    private CommandResult range(RangeQuery query) {
        try {
            return RangeReader.read(pendingState.source(), query, answers.get());
        } catch (MemoryBudget.Refused _) {
            return new CommandResult.Range(pendingState.readRevision(), List.of(), 0, false);
        }
    }
}
