package io.althing.feature.keys.service;

import io.althing.api.v1.ConflictedKey;
import io.althing.api.v1.ListKeyTransactionsResponse;
import io.althing.api.v1.OpenKeyTransaction;
import io.althing.feature.keys.state.ConflictTallies;
import io.althing.feature.keys.state.KeyName;
import io.althing.feature.keys.state.KeysLimits;
import io.althing.feature.keys.state.KeysTables;
import io.althing.feature.keys.state.TxId;
import io.althing.store.module.KeyspaceView;
import java.util.Comparator;
import java.util.Objects;

/// Describes open transactions and conflicts for operators.

final class KeyTransactionList {
    private static final int TRANSACTIONS_MAX = 1_000;
    private static final int KEYS_MAX = 10;

    private KeyTransactionList() {}

    static ListKeyTransactionsResponse of(KeyspaceView keys, long nowMillis) {
        var list = ListKeyTransactionsResponse.newBuilder().setTimeMillis(nowMillis);
        KeysTables.OPEN
                .all()
                .rows(keys, TRANSACTIONS_MAX)
                .forEach(row -> list.addTransactions(pessimistic(keys, row.key(), row.value())));
        var prewriters = KeysTables.PREWRITERS.all();
        for (var row = prewriters.first(keys); row != null && list.getTransactionsCount() < 2 * TRANSACTIONS_MAX; ) {
            list.addTransactions(prewritten(keys, row.key()));
            row = prewriters.after(row.key().transaction()).first(keys);
        }
        KeysTables.CONFLICTS
                .all()
                .scan(keys)
                .filter(row -> ConflictTallies.recent(row.value(), nowMillis) > 0)
                .sorted(Comparator.comparingLong(row -> -row.value().conflicts()))
                .forEach(row -> list.addConflicts(ConflictedKey.newBuilder()
                        .setKey(row.key().text())
                        .setSharded(row.key().isSharded())
                        .setConflicts(row.value().conflicts())
                        .setLastMillis(row.value().lastMillis())));
        return list.build();
    }

    private static OpenKeyTransaction pessimistic(KeyspaceView keys, TxId transaction, KeysTables.Open open) {
        var held = KeysTables.HELD.where(transaction);
        var shown = OpenKeyTransaction.newBuilder()
                .setTransaction(KeysMessages.wire(transaction))
                .setLabel(open.label())
                .setUser(open.user())
                .setSinceMillis(open.sinceMillis())
                .setLockCount(held.count(keys));
        held.keys(keys, KEYS_MAX)
                .forEach(each -> shown.addLockedKeys(each.name().text())
                        .setSharded(each.name().isSharded()));
        if (KeysTables.WAITS.get(keys, transaction) instanceof KeysTables.Wait(var name, var _)) {
            shown.setWaitsForKey(name.text())
                    .setWaitsFor(Objects.requireNonNull(KeysTables.HOLDERS.get(keys, name))
                            .id())
                    .setSharded(name.isSharded());
        }
        return shown.build();
    }

    private static OpenKeyTransaction prewritten(KeyspaceView keys, KeysTables.PrewrittenKey first) {
        var lock = Objects.requireNonNull(KeysTables.PREWRITES.get(keys, first.key()));
        var locked = KeysTables.PREWRITERS.where(first.transaction());
        return OpenKeyTransaction.newBuilder()
                .setTransaction(KeysMessages.wire(first.transaction()))
                .setSharded(true)
                .setPrimaryCluster(lock.primaryCluster())
                .setSinceMillis(keys.time().dateOf(lock.expiresMillis()) - KeysLimits.PREWRITE_LOCK.toMillis())
                .setLockCount(locked.count(keys))
                .addAllLockedKeys(locked.keys(keys, KEYS_MAX).stream()
                        .map(each -> new KeyName(true, each.key()).text())
                        .toList())
                .build();
    }
}
