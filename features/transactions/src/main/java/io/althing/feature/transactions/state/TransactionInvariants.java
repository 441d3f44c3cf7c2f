package io.althing.feature.transactions.state;

import io.althing.feature.transactions.state.BranchEntry.Stage;
import io.althing.feature.transactions.state.model.TransactionState;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.data.KeyValue;
import io.althing.store.module.KeyspaceView;
import java.util.TreeSet;

/// What must hold between the keys of the module. For tests.
final class TransactionInvariants {
    private final KeyspaceView keys;
    private final TransactionReader reader;

    TransactionInvariants(KeyspaceView keys) {
        this.keys = keys;
        this.reader = new TransactionReader(keys);
    }

    void check() {
        var leading = new TreeSet<Bytes>();
        var index = new TreeSet<Bytes>();
        for (KeyValue pair : keys.rangeWithoutValues(new KeyRange(Bytes.EMPTY, null), Integer.MAX_VALUE)) {
            var key = pair.key();
            char kind = TransactionKeys.kind(key);
            if (kind == TransactionKeys.TRANSACTION) {
                if (TransactionKeys.part(key) == 0) {
                    check(TransactionKeys.text(key, 1), leading);
                }
            } else if (kind != TransactionKeys.LOCK) {
                index.add(key);
            }
        }
        require(index.equals(leading), "each key of an index leads to what it is for: " + index + ", " + leading);
    }

    private void check(String id, TreeSet<Bytes> leading) {
        var transaction = reader.entry(id);
        if (transaction == null) {
            throw new IllegalStateException("does not hold: " + id + " can be read");
        }
        leading.addAll(transaction.indexKeys());
        require(transaction.state.isOver() == (transaction.endedMillis != 0), id + " has its end");
        if (transaction.state.isOver()) {
            // Its parts may be deleted already, but none leads to a call.
            return;
        }
        int open = 0;
        int stuck = transaction.isCheckStuck() ? 1 : 0;
        int due = 0;
        for (int number = 1; number <= transaction.branches; number++) {
            var branch = reader.branch(transaction, number);
            leading.addAll(branch.indexKeys(transaction));
            stuck += branch.isStuck(transaction) ? 1 : 0;
            due += branch.dueMillis == 0 ? 0 : 1;
            open += isOpen(transaction, branch) ? 1 : 0;
            require(
                    branch.dueMillis == 0 || branch.stage == Stage.FORWARD || branch.stage == Stage.BACKWARD,
                    "only a stage with a call has one that is due: " + id);
        }
        require(stuck == transaction.stuck, id + " knows how many of its branches are stuck");
        if (transaction.state != TransactionState.ACTIVE) {
            require(open == transaction.open, id + " knows how many of its branches are open");
            require(due > 0 || transaction.next != 0, id + " goes on");
        }
    }

    private static boolean isOpen(TransactionEntry transaction, BranchEntry branch) {
        return transaction.state == TransactionState.COMMITTING
                ? branch.stage != Stage.FORWARD_OVER
                : branch.stage != Stage.BACKWARD_OVER && !(transaction.isSaga() && branch.stage == Stage.IDLE);
    }

    private static void require(boolean holds, String invariant) {
        if (!holds) {
            throw new IllegalStateException("does not hold: " + invariant);
        }
    }
}
