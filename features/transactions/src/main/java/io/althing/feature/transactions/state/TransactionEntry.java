package io.althing.feature.transactions.state;

import io.althing.feature.transactions.state.model.Transaction;
import io.althing.feature.transactions.state.model.TransactionKind;
import io.althing.feature.transactions.state.model.TransactionState;
import io.althing.store.data.Bytes;
import java.util.ArrayList;
import java.util.List;

/// A transaction while it is changed, with what only the state machine needs to know.
final class TransactionEntry {
    /// As it was stored last.
    private final Transaction stored;

    TransactionState state;
    int checks;
    int branches;
    int stuck;
    long endedMillis;
    String reason;

    /// How many steps of a saga were called, and have to be undone in a rollback.
    int called;

    /// How many branches are not finished since the decision.
    int open;

    /// The branch from which on the others have to be looked at; 0 if all were.
    int next;

    /// When the sender of a message is asked next; 0 for never.
    long checkMillis;

    /// When [TransactionOperation.RunDue] has something to do; 0 for never.
    long timerMillis;

    /// The index keys that exist.
    List<Bytes> savedKeys = List.of();

    TransactionEntry(Transaction stored) {
        this.stored = stored;
        this.state = stored.state();
        this.checks = stored.checks();
        this.branches = stored.branches();
        this.stuck = stored.stuck();
        this.endedMillis = stored.endedMillis();
        this.reason = stored.reason();
    }

    /// What never changes: the other components may be outdated.
    Transaction stored() {
        return stored;
    }

    String id() {
        return stored.id();
    }

    boolean isSaga() {
        return stored.kind() == TransactionKind.SAGA;
    }

    boolean isSeataSaga() {
        return stored.kind() == TransactionKind.SEATA_SAGA;
    }

    /// Whether forward calls confirm what the application has tried or prepared.
    boolean hasTries() {
        return stored.kind() == TransactionKind.TCC || stored.kind() == TransactionKind.XA;
    }

    Transaction transaction() {
        return new Transaction(
                stored.id(),
                stored.kind(),
                state,
                stored.application(),
                stored.user(),
                stored.beganMillis(),
                stored.deadlineMillis(),
                stored.retry(),
                stored.check(),
                checks,
                branches,
                stuck,
                endedMillis,
                reason);
    }

    boolean isCheckStuck() {
        return checkMillis != 0 && checks >= stored.retry().stuckAfter();
    }

    /// The keys that lead to this transaction.
    List<Bytes> indexKeys() {
        var keys = new ArrayList<Bytes>(4);
        keys.add(TransactionKeys.state(state, id()));
        if (endedMillis != 0) {
            keys.add(TransactionKeys.timed(TransactionKeys.ENDED, endedMillis, id()));
        }
        if (timerMillis != 0) {
            keys.add(TransactionKeys.timed(TransactionKeys.TIMER, timerMillis, id()));
        }
        var check = stored.check();
        if (checkMillis != 0 && check != null) {
            keys.add(TransactionKeys.call(check.participant(), checkMillis, id(), ""));
        }
        if (isCheckStuck()) {
            keys.add(TransactionKeys.stuck(id(), ""));
        }
        return keys;
    }
}
