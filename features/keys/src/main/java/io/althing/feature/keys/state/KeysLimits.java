package io.althing.feature.keys.state;

import io.althing.store.data.Bytes;
import io.althing.store.data.Limit;
import java.time.Duration;

/// Limits of transactions over keys.

public final class KeysLimits {
    @Limit(of = "duration of a transaction over keys", per = Limit.Per.REQUEST)
    public static final Duration TIMEOUT_MAX = Duration.ofMinutes(2);

    @Limit(of = "reads and writes of a transaction over keys", per = Limit.Per.REQUEST)
    public static final int OPERATIONS_MAX = 10_000;

    @Limit(
            of = "keys and values that a transaction over keys commits",
            per = Limit.Per.REQUEST,
            unit = Limit.Unit.BYTES)
    public static final int BYTES_MAX = 1 << 20;

    @Limit(of = "key that is sharded, or locked by a transaction", per = Limit.Per.REQUEST, unit = Limit.Unit.BYTES)
    public static final int KEY_BYTES_MAX = 1 << 10;

    @Limit(of = "locks of a pessimistic transaction", per = Limit.Per.OWNER)
    public static final int LOCKS_MAX = 1_000;

    @Limit(of = "ranges in the map of sharded keys", per = Limit.Per.CLUSTER, unshared = "only root can add them")
    public static final int RANGES_MAX = 256;

    @Limit(of = "clusters in the map of sharded keys", per = Limit.Per.CLUSTER, unshared = "only root can add them")
    public static final int CLUSTERS_MAX = 64;

    @Limit(
            of = "time from the prewrite of sharded keys to their commit",
            per = Limit.Per.REQUEST,
            beyond = "others may roll it back")
    public static final Duration PREWRITE_LOCK = Duration.ofSeconds(3);

    /// The percentage of the storage quota above which prewrites (the first phase of a commit
    /// across clusters) are refused. Other prewrites are refused at the quota, but not
    /// prewrites of deletions. Their locks can stay forever, so they must leave space for
    /// the rollbacks that remove them.
    @Limit(
            of = "percentage of the storage quota in use, for a prewrite of deletions",
            per = Limit.Per.CLUSTER,
            beyond = "it is refused",
            unshared = "the limit `stored-bytes` stops a team earlier")
    public static final int PREWRITE_QUOTA_PERCENT_MAX = 125;

    /// The percentage of the storage quota above which commits and rollbacks are refused. They need
    /// space because outcomes and the versions of deleted keys stay for some minutes.
    @Limit(
            of = "percentage of the storage quota in use, for the end of a transaction",
            per = Limit.Per.CLUSTER,
            beyond = "try later",
            unshared = "the limit `stored-bytes` stops a team earlier")
    public static final int OUTCOME_QUOTA_PERCENT_MAX = 150;

    /// A rollback of an unknown transaction and a commit without changes store an outcome, but need
    /// no permission. They stop below the quota, so that they cannot fill it for other users.
    @Limit(
            of = "percentage of the storage quota in use, for an empty commit or the rollback of an unknown id",
            per = Limit.Per.CLUSTER,
            shared = true,
            beyond = "the users who have filled it are refused")
    public static final int EMPTY_QUOTA_PERCENT_MAX = 90;

    /// The maximum tolerated difference between the times of two clusters.
    static final long SKEW_MILLIS_MAX = 60_000;

    /// The same for the timestamps that a team sends. Its request waits for this long at most.
    public static final long TEAM_SKEW_MILLIS_MAX = 2_000;

    private KeysLimits() {}

    static void checkKey(Bytes key) {
        if (key.isEmpty() || key.length() > KEY_BYTES_MAX) {
            throw new IllegalArgumentException(
                    "a key that is sharded or locked has 1 to " + KEY_BYTES_MAX + " bytes, not " + key.length());
        }
    }

    /// Checks the size of a transaction.
    ///
    /// @throws IllegalArgumentException if it has too many reads and writes, or too many bytes
    public static void checkSize(int operations, long bytes) {
        if (operations > OPERATIONS_MAX || bytes > BYTES_MAX) {
            throw new IllegalArgumentException("the transaction has " + operations + " reads and writes with " + bytes
                    + " bytes; the limits are " + OPERATIONS_MAX + " and " + BYTES_MAX
                    + ". It did not commit: divide it");
        }
    }
}
