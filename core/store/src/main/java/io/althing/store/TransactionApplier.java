package io.althing.store;

import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import io.althing.store.command.CommandResult.Failure;
import io.althing.store.command.KeyOperation;
import io.althing.store.command.RangeQuery;
import io.althing.store.data.Bytes;
import io.althing.store.query.ConditionEvaluator;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Applies a transaction in three steps. It evaluates all conditions, including nested ones,
/// against the state before the transaction. It then validates all chosen operations, and only then
/// executes them.
final class TransactionApplier {
    private final PendingState pendingState;
    private final CommandApplier commandApplier;
    private final ConditionEvaluator conditionEvaluator;

    TransactionApplier(PendingState pendingState, CommandApplier commandApplier) {
        this.pendingState = pendingState;
        this.commandApplier = commandApplier;
        this.conditionEvaluator = new ConditionEvaluator(pendingState.source());
    }

    CommandResult apply(Command.Transaction transaction) {
        var path = new Path();
        decide(transaction, path);
        var failure = check(path);
        if (failure != null) {
            return commandApplier.failed(failure);
        }
        boolean isSucceeded = path.decisions.getFirst();
        var commandResults = execute(transaction, path.decisions);
        return new CommandResult.Transaction(pendingState.readRevision(), isSucceeded, commandResults);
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
            if (commandApplier.isReadOnly(path.keyOperations.get(i))) {
                return Failure.READ_ONLY;
            }
            if (path.keyOperations.get(i) instanceof Command.Put put) {
                boolean isMissed = CommandApplier.needsKey(put) && !exists(put.key(), path, i);
                var failure = isMissed ? Failure.KEY_NOT_FOUND : commandApplier.checkLease(put);
                if (failure != null) {
                    return failure;
                }
            }
        }
        for (KeyOperation keyOperation : path.keyOperations) {
            var failure = keyOperation instanceof RangeQuery query ? commandApplier.checkRange(query) : null;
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
                        case Command.Put put -> commandApplier.put(put);
                        case Command.DeleteRange delete -> commandApplier.delete(delete);
                        case RangeQuery query -> commandApplier.range(query);
                        // etcd leaves the header of a nested response empty, hence revision 0.
                        case Command.Transaction nested -> {
                            boolean isSucceeded = decisions.getFirst();
                            yield new CommandResult.Transaction(0, isSucceeded, execute(nested, decisions));
                        }
                    });
        }
        return commandResults;
    }
}
