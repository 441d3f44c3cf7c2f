package io.althing.feature.transactions.state;

import static io.althing.feature.transactions.state.TransactionTables.QUICK_ENDED;
import static io.althing.feature.transactions.state.TransactionTables.QUICK_OPEN;
import static io.althing.feature.transactions.state.TransactionTables.QUICK_REDUCED;
import static io.althing.feature.transactions.state.TransactionTables.TRANSACTIONS;

import io.althing.feature.transactions.state.TransactionTables.ByAge;
import io.althing.feature.transactions.state.TransactionTables.QuickEnd;
import io.althing.feature.transactions.state.model.IssuedIds;
import io.althing.feature.transactions.state.model.TransactionKind;
import io.althing.feature.transactions.state.model.TransactionState;
import io.althing.platform.state.Row;
import io.althing.platform.state.Slice;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.module.KeyspaceView;
import io.althing.store.module.Workspace;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Stores the usual transaction of Seata with few changes of rows. Such a *quick* transaction
/// commits within a second, has at most four small branches, and has no failed call.
///
/// Its key is the time in its id (see [IssuedIds]), so its tables need no indexes by time:
///
/// 1. While it runs, it is a row of [TransactionTables#QUICK_OPEN].
/// 2. When it has committed, it moves to [TransactionTables#QUICK_ENDED].
/// 3. When enough others have ended, that row is reduced to the outcome.
/// 4. When the retention has passed, that row is deleted.
///
/// A transaction that turns out not to be quick moves to [TransactionTables#TRANSACTIONS], and stays
/// there. So timeouts, retries and rollbacks exist only for that table.
final class QuickTransactions {
    /// How long after the time in its id an unfinished transaction stops being quick. That time may
    /// also differ by this much from the date at which the transaction begins.
    static final long OPEN_MILLIS = 1_000;

    /// A quick transaction has no deadline yet, so its timeout must end after it has moved.
    private static final long TIMEOUT_MILLIS_MIN = 3 * OPEN_MILLIS;

    /// A quick transaction ends at most this long after the time in its id. Its retention counts
    /// from then.
    static final long END_MILLIS = 5 * OPEN_MILLIS;

    /// The maximum number of rows that one log entry reduces, and also that it deletes.
    private static final int ROWS_MAX = 500;

    /// Where a quick transaction was loaded from.
    ///
    /// @param open its row in [TransactionTables#QUICK_OPEN]; null if it is new or has ended
    /// @param isEnded whether it is in [TransactionTables#QUICK_ENDED]
    record Place(ByAge key, @Nullable Row<ByAge, StoredTransaction> open, boolean isEnded) {}

    private QuickTransactions() {}

    static boolean existAt(KeyspaceView keys) {
        return keys.featureLevel() >= FeatureLevel.THIRD;
    }

    /// Returns the key that an id has if its transaction is quick, or null if it cannot be quick.
    static @Nullable ByAge keyOf(KeyspaceView keys, String id) {
        long millis = existAt(keys) ? IssuedIds.millisOf(id) : -1;
        return millis < 0 ? null : new ByAge(Long.MAX_VALUE - millis, id);
    }

    static long millisOf(ByAge key) {
        return Long.MAX_VALUE - key.age();
    }

    /// Returns the place for a new transaction, or null if it cannot be quick. The transactions of
    /// teams cannot, because each team has its own share of the details that are kept.
    static @Nullable Place placeOfNew(Workspace keys, TransactionOperation.Begin begin, String team) {
        return begin.kind() == TransactionKind.AT
                        && team.isEmpty()
                        && begin.timeoutMillis() >= TIMEOUT_MILLIS_MIN
                        && keyOf(keys, begin.transaction()) instanceof ByAge key
                        && Math.abs(millisOf(key) - keys.dateMillis()) <= OPEN_MILLIS
                ? new Place(key, null, false)
                : null;
    }

    /// Returns a quick transaction, or null if there is none with this id.
    static @Nullable TransactionEntry find(KeyspaceView keys, String id) {
        ByAge key = keyOf(keys, id);
        if (key == null) {
            return null;
        }
        var open = QUICK_OPEN.row(keys, key);
        if (open != null) {
            return new TransactionEntry(open.value(), new Place(key, open, false));
        }
        QuickEnd end = QUICK_ENDED.get(keys, key);
        if (end != null && end.details() instanceof StoredTransaction details) {
            return new TransactionEntry(details, new Place(key, null, true));
        }
        return end != null && end.outcome() instanceof StoredOutcome outcome ? new TransactionEntry(id, outcome) : null;
    }

    /// Writes the new state of a transaction that has been quick so far, to the table that fits it.
    static void store(Workspace keys, TransactionEntry transaction, Place place, StoredTransaction row) {
        ByAge key = place.key();
        var open = place.open();
        boolean isQuick = !place.isEnded() && !transaction.needsOrdinaryRow && isPlain(row);
        if (isQuick && !transaction.state.isOver()) {
            if (open == null) {
                QUICK_OPEN.put(keys, key, row);
            } else {
                QUICK_OPEN.replace(keys, open, row);
            }
            return;
        }
        Runnable move = () -> {
            if (open != null) {
                QUICK_OPEN.deleteRow(keys, open);
            } else if (place.isEnded()) {
                QUICK_ENDED.delete(keys, key);
            }
            if (isQuick && transaction.endedMillis <= millisOf(key) + END_MILLIS && isDetailed(keys, key)) {
                transaction.deleteLocksOfRow(keys);
                QUICK_ENDED.put(keys, key, new QuickEnd(row, null));
            } else {
                TRANSACTIONS.put(keys, transaction.id(), row);
            }
        };
        if (open == null && !place.isEnded()) {
            move.run();
        } else {
            keys.runOnAccount(keys.accountOf((open == null ? QUICK_ENDED : QUICK_OPEN).bytesOf(key)), move);
        }
    }

    /// Returns whether a transaction is on its way to a commit, and is complete in its own row.
    private static boolean isPlain(StoredTransaction row) {
        var state = row.transaction().state();
        if (state == TransactionState.ROLLING_BACK
                || state == TransactionState.ROLLED_BACK
                || row.next() != 0
                || row.transaction().branches() > row.firstBranches().size()) {
            return false;
        }
        for (StoredBranch branch : row.firstBranches()) {
            if (branch.spec() == null || branch.failures() > 0) {
                return false;
            }
        }
        return true;
    }

    /// Returns the ended transactions that still have their details.
    static Slice<ByAge, QuickEnd> detailed(KeyspaceView keys) {
        return QUICK_REDUCED.get(keys, 0) instanceof ByAge newestReduced
                ? QUICK_ENDED.all().before(newestReduced)
                : QUICK_ENDED.all();
    }

    private static boolean isDetailed(KeyspaceView keys, ByAge key) {
        return !(QUICK_REDUCED.get(keys, 0) instanceof ByAge newestReduced) || key.age() < newestReduced.age();
    }

    private static @Nullable ByAge oldest(KeyspaceView keys, Slice<ByAge, ?> rows) {
        int count = rows.count(keys);
        return count == 0 ? null : rows.table().keyOf(keys.keyAt(rows.range(), count - 1));
    }

    private static long endOfOldest(KeyspaceView keys, Slice<ByAge, ?> rows, long laterMillis, long lengthMillis) {
        return oldest(keys, rows) instanceof ByAge key
                ? keys.time().endOf(millisOf(key) + laterMillis, lengthMillis)
                : Long.MAX_VALUE;
    }

    private static int surplus(int detailed, int overMax) {
        return detailed - overMax < Math.min(TransactionReader.SURPLUS_MIN, overMax) ? 0 : detailed - overMax;
    }

    /// Returns when [#slowest] or [#dropOld] has work, or [Long#MAX_VALUE] for never.
    static long dueMillis(KeyspaceView keys, long keepMillis) {
        if (surplus(detailed(keys).count(keys), TransactionsModule.OVER_MAX) > 0) {
            return 0;
        }
        long keptMillis = keepMillis + TransactionReader.OUTCOMES_DELAY_MILLIS;
        return Math.min(
                endOfOldest(keys, QUICK_OPEN.all(), 0, OPEN_MILLIS),
                endOfOldest(keys, QUICK_ENDED.all(), END_MILLIS, keptMillis));
    }

    /// Returns the id of the oldest unfinished transaction if it has taken too long; otherwise null.
    static @Nullable String slowest(Workspace keys) {
        return oldest(keys, QUICK_OPEN.all()) instanceof ByAge key
                        && keys.time().endOf(millisOf(key), OPEN_MILLIS) <= keys.timeMillis()
                ? key.transaction()
                : null;
    }

    /// Deletes a bounded number of the rows whose retention has passed, and reduces the oldest rows
    /// to their outcomes if more than `overMax` have details.
    static void dropOld(Workspace keys, long keepMillis, int overMax) {
        long expiredMillis = keys.time().timestampAgo(keepMillis) - END_MILLIS;
        if (expiredMillis >= 0) {
            QUICK_ENDED.all().from(Long.MAX_VALUE - expiredMillis).delete(keys, ROWS_MAX);
        }
        var detailed = detailed(keys);
        int count = detailed.count(keys);
        int surplus = Math.min(surplus(count, Math.max(overMax, 0)), ROWS_MAX);
        if (surplus == 0) {
            return;
        }
        List<ByAge> oldestFirst = detailed.from(QUICK_ENDED.keyOf(keys.keyAt(detailed.range(), count - surplus)))
                .keys(keys, surplus)
                .reversed();
        // With the account 0, each row stays charged to its user.
        keys.runOnAccount(0, () -> QUICK_REDUCED.put(keys, 0, reduce(keys, oldestFirst)));
    }

    /// Reduces rows until the budget is spent, but at least one. Returns the last of these rows.
    private static ByAge reduce(Workspace keys, List<ByAge> oldestFirst) {
        for (ByAge key : oldestFirst) {
            if (QUICK_ENDED.get(keys, key) instanceof QuickEnd(StoredTransaction details, var _)) {
                var entry = new TransactionEntry(details, new Place(key, null, true));
                // No client repeats the beginning with an issued id, so the outcome need not recognise that.
                QUICK_ENDED.put(keys, key, new QuickEnd(null, StoredOutcome.of(entry, 0, 0)));
            }
            if (keys.budget().isSpent()) {
                return key;
            }
        }
        return oldestFirst.getLast();
    }
}
