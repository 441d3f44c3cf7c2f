package io.althing.example.transfer.run;

import io.althing.client.transaction.TransactionAdmin;
import io.althing.client.transaction.TransactionKind;
import io.althing.client.transaction.TransactionSummary;
import io.althing.example.transfer.process.EffectLog.Effects;
import io.althing.example.transfer.process.EffectLog.Part;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Compares what the cluster has decided with what the services have done.
///
/// @param committed the number of committed transactions
/// @param rolledBack the number of transactions that were rolled back
/// @param mistakes a message for each branch whose effect is missing, happened twice, or was not
///     undone
record Audit(int committed, int rolledBack, List<String> mistakes) {
    private static final int PAGE = 1_000;

    /// Reads all transactions of the cluster.
    static List<TransactionSummary> transactions(TransactionAdmin admin) {
        List<TransactionSummary> all = new ArrayList<>();
        String next = "";
        do {
            TransactionAdmin.Page page = admin.list(null, false, next, PAGE).await();
            all.addAll(page.transactions());
            next = page.next();
        } while (!next.isEmpty());
        return all;
    }

    /// Checks each transaction against the effects that the services have recorded.
    ///
    /// @param transactions all transactions in the cluster, which must have finished
    static Audit of(List<TransactionSummary> transactions, Map<Part, Effects> journal) {
        Map<String, List<Part>> parts = new HashMap<>();
        journal.keySet()
                .forEach(part -> parts.computeIfAbsent(part.transaction(), _ -> new ArrayList<>())
                        .add(part));
        List<String> mistakes = new ArrayList<>();
        int committed = 0;
        for (TransactionSummary transaction : transactions) {
            boolean isCommitted = transaction.state() == TransactionSummary.State.COMMITTED;
            committed += isCommitted ? 1 : 0;
            List<Part> worked = parts.getOrDefault(transaction.id(), List.of());
            if (isCommitted && worked.size() != transaction.branches()) {
                mistakes.add(transaction.id() + " is committed, but only " + worked.size() + " of its "
                        + transaction.branches() + " branches have done something");
            }
            for (Part part : worked) {
                Effects effects = journal.get(part);
                if (effects == null || !isRight(transaction.kind(), isCommitted, effects)) {
                    mistakes.add(part + " of a transaction that is " + transaction.state() + " has done " + effects);
                }
            }
        }
        return new Audit(committed, transactions.size() - committed, mistakes);
    }

    private static boolean isRight(TransactionKind kind, boolean isCommitted, Effects effects) {
        int tries = kind == TransactionKind.TCC ? 1 : 0;
        if (isCommitted) {
            return effects.equals(new Effects(tries, 1, 0));
        }
        return effects.equals(new Effects(tries, 1 - tries, 1));
    }
}
