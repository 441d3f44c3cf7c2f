package io.althing.feature.transactions.state;

import io.althing.feature.transactions.state.model.CallKey;
import io.althing.platform.state.Table;
import io.althing.platform.state.TeamRestore;
import io.althing.store.module.KeyspaceView;
import java.util.function.Function;

/// Restores the records of a team's finished transactions. Other systems have acted on a
/// transaction, so a restore never takes one back, and never starts one again.
public final class TransactionRestore {

    private TransactionRestore() {}

    public static TeamRestore rules() {
        var rules = ofTransaction(TeamRestore.of(), TransactionTables.TRANSACTIONS, id -> id);
        rules = ofTransaction(rules, TransactionTables.OUTCOMES.table(), id -> id);
        rules = ofTransaction(rules, TransactionTables.QUICK_OPEN, TransactionTables.ByAge::transaction);
        rules = ofTransaction(rules, TransactionTables.QUICK_ENDED, TransactionTables.ByAge::transaction);
        rules = ofTransaction(rules, TransactionTables.WORK.table(), TransactionTables.WorkKey::transaction);
        rules = ofTransaction(rules, TransactionTables.NUMBERS, CallKey::transaction);
        rules = ofTransaction(rules, TransactionTables.SPECS, TransactionTables.BranchId::transaction);
        rules = ofTransaction(rules, TransactionTables.BRANCHES, TransactionTables.BranchId::transaction);
        rules = ofTransaction(rules, TransactionTables.RESULTS, TransactionTables.BranchId::transaction);
        rules = ofTransaction(
                rules, TransactionTables.BARRIER, entry -> entry.branch().transaction());
        return rules.live(TransactionTables.LOCKS, (keys, row) -> isUnfinished(keys, row.value()))
                .rewritten(TransactionTables.LOCKS, (keys, lock, holder) -> {
                    // A finished transaction holds no lock, so there is nothing to restore.
                    if (holder == null) {
                        TransactionTables.LOCKS.delete(keys, lock);
                    }
                })
                .lasting(TransactionTables.LOCKS);
    }

    private static <K, V> TeamRestore ofTransaction(TeamRestore rules, Table<K, V> table, Function<K, String> idOf) {
        return rules.live(table, (keys, row) -> isUnfinished(keys, idOf.apply(row.key())))
                .rewritten(table, (keys, key, wanted) -> {
                    TeamRestore.require(
                            !isUnfinished(keys, idOf.apply(key)) && (wanted == null || !table.contains(keys, key)),
                            "the transaction has gone on since");
                    TeamRestore.require(
                            wanted == null || !hasMoved(keys, table, idOf.apply(key)),
                            "the transaction has gone on since");
                    TeamRestore.copy(table, keys, key, wanted);
                })
                .lasting(table);
    }

    /// Returns whether a quick transaction from an export is now stored in another table.
    private static boolean hasMoved(KeyspaceView keys, Table<?, ?> table, String id) {
        return table == TransactionTables.QUICK_ENDED && new TransactionReader(keys).find(id) != null;
    }

    private static boolean isUnfinished(KeyspaceView keys, String id) {
        if (QuickTransactions.find(keys, id) instanceof TransactionEntry quick) {
            return !quick.state.isOver();
        }
        return TransactionTables.TRANSACTIONS.get(keys, id) instanceof StoredTransaction stored
                && !stored.transaction().state().isOver();
    }
}
