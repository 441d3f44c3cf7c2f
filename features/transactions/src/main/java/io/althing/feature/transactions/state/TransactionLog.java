package io.althing.feature.transactions.state;

import io.althing.feature.transactions.state.TransactionResponse.Reason;
import io.althing.feature.transactions.state.model.TransactionState;
import io.althing.store.data.Bytes;
import io.althing.store.module.Workspace;
import java.util.List;

/// Saves transactions and branches together with the keys that lead to them.
final class TransactionLog {
    /// A call that is due at once is due this much earlier: a member that does not lead may know the time
    /// less exactly, and calls participants that are connected to it.
    private static final long CLOCK_DIFFERENCE_MILLIS = 10_000;

    final TransactionReader reader;
    private final Workspace keys;
    private final long nowMillis;

    TransactionLog(Workspace keys, long nowMillis) {
        this.keys = keys;
        this.nowMillis = nowMillis;
        this.reader = new TransactionReader(keys);
    }

    long nowMillis() {
        return nowMillis;
    }

    /// The due time of what is due at once.
    long atOnce() {
        return Math.max(1, nowMillis - CLOCK_DIFFERENCE_MILLIS);
    }

    TransactionEntry transaction(String id) throws RefusalException {
        var transaction = reader.entry(id);
        if (transaction == null) {
            throw new RefusalException(Reason.NO_SUCH_TRANSACTION, id);
        }
        return transaction;
    }

    BranchEntry branch(TransactionEntry transaction, String name) throws RefusalException {
        var branch = reader.branch(transaction, name);
        if (branch == null) {
            throw new RefusalException(Reason.NO_SUCH_BRANCH, name);
        }
        return branch;
    }

    void save(TransactionEntry transaction) {
        transaction.timerMillis = timerMillis(transaction);
        boolean wasCheckStuck = transaction.savedKeys.contains(TransactionKeys.stuck(transaction.id(), ""));
        transaction.savedKeys = replace(transaction.savedKeys, transaction.indexKeys());
        transaction.stuck += (transaction.isCheckStuck() ? 1 : 0) - (wasCheckStuck ? 1 : 0);
        keys.put(TransactionKeys.transaction(transaction.id()), RecordCodec.encode(transaction));
    }

    private long timerMillis(TransactionEntry transaction) {
        var stored = transaction.stored();
        boolean isUndecided = transaction.state == TransactionState.ACTIVE && transaction.checkMillis == 0
                || transaction.isSaga() && transaction.state == TransactionState.COMMITTING;
        if (transaction.next != 0) {
            return atOnce();
        }
        return isUndecided ? stored.deadlineMillis() : 0;
    }

    /// Also counts what is stuck: save the transaction afterwards.
    void save(TransactionEntry transaction, BranchEntry branch) {
        boolean wasStuck = branch.savedKeys.size() > 1;
        branch.savedKeys = replace(branch.savedKeys, branch.indexKeys(transaction));
        transaction.stuck += (branch.isStuck(transaction) ? 1 : 0) - (wasStuck ? 1 : 0);
        keys.put(
                TransactionKeys.part(transaction.id(), TransactionKeys.BRANCH, branch.number),
                RecordCodec.encode(branch));
    }

    private List<Bytes> replace(List<Bytes> saved, List<Bytes> current) {
        for (Bytes key : saved) {
            if (!current.contains(key)) {
                keys.delete(key);
            }
        }
        for (Bytes key : current) {
            if (!saved.contains(key)) {
                keys.put(key, Bytes.EMPTY);
            }
        }
        return current;
    }
}
