package io.althing.feature.keys.state;

import io.althing.platform.state.Refusal;
import io.althing.platform.state.Timer;
import io.althing.store.module.KeyspaceView;
import io.althing.store.module.Workspace;
import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/// Stores the outcomes of transactions, so that each transaction ends only once. A client that has
/// lost the response to its commit can ask for the outcome, and a request that arrives after a
/// rollback is refused.
///
/// Outcomes are kept separately for each user. An optimistic transaction is unknown here until its
/// commit, so another user could otherwise decide it in advance.

public final class KeyOutcomes {
    /// The placeholder user. It is used while authentication is off, and for commits across
    /// clusters, which any client of sharded keys may finish. It sees the outcomes of all users,
    /// and all users see its outcomes.
    public static final String ANYONE = "";

    /// How long after its deadline the outcome of a transaction is kept.
    private static final long KEPT_MILLIS = 20_000;

    /// Deletion times are rounded up to a multiple of this, so that outcomes are deleted in
    /// batches.
    private static final long ROUNDING_MILLIS = 1_000;

    /// The longest time from the start of a transaction to the deletion of its outcome. The start
    /// is not known, so this period is what must have provably passed.
    private static final long LIFE_MILLIS = KeysLimits.TIMEOUT_MAX.toMillis() + KEPT_MILLIS + ROUNDING_MILLIS;

    private KeyOutcomes() {}

    private static long forgetMillis(TxId transaction) {
        return Math.ceilDiv(transaction.dueMillis() + KEPT_MILLIS, ROUNDING_MILLIS) * ROUNDING_MILLIS;
    }

    /// Returns the steady time at which [#deleteOld] has work, or [Long#MAX_VALUE] for never.
    static long nextDeletionMillis(KeyspaceView keys) {
        long dateMillis = Timer.nextMillis(KeysTables.OUTCOMES, keys);
        return dateMillis == Long.MAX_VALUE
                ? dateMillis
                : Math.max(
                        keys.time().expectedAt(dateMillis), keys.time().endOf(dateMillis - LIFE_MILLIS, LIFE_MILLIS));
    }

    /// Deletes the outcomes that are old enough both by the date and by the steady time.
    static void deleteOld(Workspace keys, int limit) {
        long dateMillis = Math.min(keys.dateMillis(), keys.time().timestampAgo(LIFE_MILLIS) + LIFE_MILLIS);
        Timer.run(KeysTables.OUTCOMES.all().through(dateMillis), keys, limit, _ -> {});
    }

    /// Returns the number of stored outcomes.
    public static int count(KeyspaceView keys) {
        return KeysTables.OUTCOMES.all().count(keys);
    }

    /// Returns whether a transaction has locks or an outcome.
    public static boolean isKnown(KeyspaceView keys, TxId transaction, String user) {
        return KeysTables.OPEN.contains(keys, transaction)
                || !KeysTables.PREWRITERS.where(transaction).isEmpty(keys)
                || find(keys, transaction, user) != null;
    }

    /// Returns whether an outcome is stored for exactly this user.
    static boolean isRecordedFor(KeyspaceView keys, TxId transaction, String user) {
        return KeysTables.OUTCOMES.contains(
                keys, new KeysTables.OutcomeKey(forgetMillis(transaction), transaction, user));
    }

    /// Returns whether two users may act on each other's transactions.
    static boolean areSame(String user, String other) {
        return user.equals(other) || user.equals(ANYONE) || other.equals(ANYONE);
    }

    /// Returns the outcome of a user's transaction; null if none is stored.
    public static KeysResponse.@Nullable Ended find(KeyspaceView keys, TxId transaction, String user) {
        var ending = ending(keys, transaction, user);
        return ending == null ? null : ended(ending.revision());
    }

    static KeysTables.@Nullable Ending ending(KeyspaceView keys, TxId transaction, String user) {
        return KeysTables.OUTCOMES
                .where(forgetMillis(transaction), transaction)
                .scan(keys)
                .filter(row -> areSame(row.key().user(), user))
                .map(row -> row.value())
                .max(Comparator.comparingLong(KeysTables.Ending::revision))
                .orElseGet(() -> KeysTables.DECISIONS.get(keys, transaction));
    }

    /// Stores the outcome of a transaction, and returns it.
    ///
    /// @param revision the revision or timestamp of the commit; 0 for a rollback
    static KeysResponse.Ended record(Workspace keys, TxId transaction, String user, long revision) {
        return record(keys, transaction, user, new KeysTables.Ending(revision, 0));
    }

    static KeysResponse.Ended record(Workspace keys, TxId transaction, String user, KeysTables.Ending ending) {
        var key = new KeysTables.OutcomeKey(forgetMillis(transaction), transaction, user);
        KeysTables.OUTCOMES.put(keys, key, ending);
        return ended(ending.revision());
    }

    private static KeysResponse.Ended ended(long revision) {
        return new KeysResponse.Ended(
                revision == 0 ? KeysResponse.Ended.State.ROLLED_BACK : KeysResponse.Ended.State.COMMITTED, revision);
    }

    /// Records a rollback unless the transaction has already ended, and returns its outcome. The
    /// outcome is `FORGOTTEN` if the transaction is so old that its outcome may have been deleted.
    static KeysResponse.Ended rollBack(Workspace keys, TxId transaction, String user) {
        requirePlausible(keys, transaction);
        if (find(keys, transaction, user) instanceof KeysResponse.Ended ended) {
            return ended;
        }
        if (forgetMillis(transaction) <= keys.dateMillis()) {
            return new KeysResponse.Ended(KeysResponse.Ended.State.FORGOTTEN, 0);
        }
        return record(keys, transaction, user, 0);
    }

    /// Refuses the request unless its transaction can still commit.
    static void requireRunning(Workspace keys, TxId transaction, String user) {
        requirePlausible(keys, transaction);
        if (find(keys, transaction, user) != null) {
            throw KeysReason.ENDED.because("the transaction has ended: call Rollback to learn its outcome");
        }
        if (transaction.dueMillis() <= keys.dateMillis()) {
            throw KeysReason.TIMED_OUT.because("the transaction has passed its deadline, and did not commit");
        }
    }

    private static void requirePlausible(Workspace keys, TxId transaction) {
        if (transaction.dueMillis()
                > keys.time().dates().after(KeysLimits.TIMEOUT_MAX.toMillis() + KeysLimits.SKEW_MILLIS_MAX)) {
            throw Refusal.Kind.INVALID_ARGUMENT.because("the deadline of the transaction is more than "
                    + KeysLimits.TIMEOUT_MAX.toSeconds() + " s after this cluster's time: choose an earlier one, and"
                    + " check the clocks of all clusters");
        }
    }
}
