package io.althing.store.module;

import io.althing.store.data.Limit;
import java.time.Duration;

/// Says how long the old versions in the keyspace of a module are kept. The leader compacts them
/// when they exceed either limit. A watcher that is further behind must read the current state.
///
/// @param bytesMax the size of all old versions. Less is kept when the module is near its quota
public record HistoryPolicy(Duration retention, long bytesMax) {
    @Limit(
            of = "age of the old versions of a feature whose history users cannot read",
            per = Limit.Per.OWNER,
            beyond = "they are compacted")
    private static final Duration DEFAULT_RETENTION = Duration.ofMinutes(5);

    @Limit(
            of = "size of a feature's old versions, except those of etcd and Kubernetes",
            per = Limit.Per.CLUSTER,
            unit = Limit.Unit.BYTES,
            beyond = "the oldest are compacted",
            harmless = "a reader of a compacted version is told so",
            unshared = "it spares the versions within `--team-history`")
    private static final long DEFAULT_BYTES_MAX = 64 << 20;

    public static final HistoryPolicy DEFAULT = new HistoryPolicy(DEFAULT_RETENTION, DEFAULT_BYTES_MAX);

    @Limit(
            of = "age of the old versions of znodes, Consul's keys and service instances",
            per = Limit.Per.OWNER,
            beyond = "they are compacted")
    private static final Duration FOR_PEOPLE_RETENTION = Duration.ofDays(3);

    /// The policy for a history that people read. A change of Friday is still there on Monday.
    public static final HistoryPolicy FOR_PEOPLE = new HistoryPolicy(FOR_PEOPLE_RETENTION, DEFAULT_BYTES_MAX);

    /// Returns the size beyond which a cluster with teams keeps only the guaranteed part of a long
    /// history. It leaves most of a small quota to that part.
    ///
    /// @param quotaBytes the quota of the module, or 0 for none
    public long bytesMaxWithTeams(long quotaBytes) {
        return quotaBytes == 0 ? bytesMax : Math.min(bytesMax, quotaBytes / 4);
    }

    /// Returns whether all old versions count for the limits of the users who wrote them. A longer
    /// history than the default does not: a user cannot shorten it, and would be refused for days.
    public boolean isChargedToUsers() {
        return retention.compareTo(DEFAULT_RETENTION) <= 0;
    }
}
