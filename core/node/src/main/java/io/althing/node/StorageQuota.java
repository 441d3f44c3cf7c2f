package io.althing.node;

import io.althing.store.StoreUsage;
import io.althing.store.cluster.AuditRecord;
import io.althing.store.data.KeyspaceUsage;
import io.althing.store.data.Limit;
import io.althing.store.encoding.KeyspaceId;
import io.althing.store.share.FairShares;
import java.time.Duration;
import java.util.Map;

/// The limits on the data of each feature. A feature that is full refuses growth, and does not
/// affect the others. [WriteAdmission] enforces the limits.
///
/// @param bytesMax the quota for the current and old versions of etcd's keys; 0 or less for none
/// @param featureBytes the quotas that differ from the default, by the name of the module; negative
///     for none. The default is at most half of `bytesMax`
/// @param sharedBytes the most that all features with a default quota get together
/// @param auditRetentionMillis the time for which the audit log keeps a record
/// @param teamHistory in a cluster with teams, how long a feature with a long history keeps each
///     old version, even if the history then exceeds its size. If a team writes too much in that
///     time, its writes are refused, so that it cannot shorten the history of other teams
public record StorageQuota(
        long bytesMax,
        Map<String, Long> featureBytes,
        long sharedBytes,
        long auditRetentionMillis,
        Duration teamHistory) {
    public static final StorageQuota NONE = new StorageQuota(0);

    /// The name of the audit log in `featureBytes`.
    public static final String AUDIT = "audit";

    @Limit(
            of = "audit log (`--feature-quota-bytes audit=BYTES`)",
            per = Limit.Per.CLUSTER,
            shared = true,
            unit = Limit.Unit.BYTES,
            beyond = "audited requests of the users who have filled it are refused")
    private static final long AUDIT_BYTES_DEFAULT = 64 << 20;

    @Limit(
            of = "percentage of a quota up to which users who have not filled it may add data",
            per = Limit.Per.CLUSTER,
            shared = true)
    private static final int OTHERS_PERCENT = 105;

    private static final long NEW_TEAM_BYTES_MAX = 1 << 30;

    /// Returns whether a user may add to data that all users share. Once the quota is reached, the
    /// users who have filled it are refused, and the others are not.
    ///
    /// For example, at 104 % users with less than a tenth of the quota go on.
    ///
    /// @param bytesMax the quota; 0 or less for none
    /// @param ownBytes the user's part of `usedBytes`, or an upper bound for it
    public static boolean hasSpace(long bytesMax, long usedBytes, long ownBytes) {
        return bytesMax <= 0 || !FairShares.isQuotaReached(bytesMax, OTHERS_PERCENT, usedBytes, ownBytes);
    }

    /// Returns whether a user may add to the audit log. In addition to [#hasSpace], a user with less
    /// than a hundredth of the quota goes on up to twice the quota. No user can delete records, so one
    /// burst of concurrent requests would otherwise lock out all users for months.
    boolean hasAuditSpace(long usedBytes, long ownBytes) {
        long quotaBytes = auditBytesMax();
        return hasSpace(quotaBytes, usedBytes, ownBytes) || ownBytes < quotaBytes / 100 && usedBytes / 2 < quotaBytes;
    }

    /// Returns the limit `stored-bytes` of a new team. With its old versions, a team can store twice
    /// its limit, which is then at most half of a default quota.
    public long newTeamBytes() {
        return bytesMax <= 0
                ? NEW_TEAM_BYTES_MAX
                : Math.clamp(Math.min(bytesMax, sharedBytes) / 8, 1, NEW_TEAM_BYTES_MAX);
    }

    /// Returns the quota of the audit log in bytes, or 0 if it has none.
    public long auditBytesMax() {
        return Math.max(0, featureBytes.getOrDefault(AUDIT, AUDIT_BYTES_DEFAULT));
    }

    public StorageQuota {
        featureBytes = Map.copyOf(featureBytes);
    }

    /// Creates a quota whose features share twice the quota of etcd's keys.
    public StorageQuota(long bytesMax, Map<String, Long> featureBytes) {
        this(
                bytesMax,
                featureBytes,
                2 * Math.clamp(bytesMax, 0, Long.MAX_VALUE / 2),
                AuditRecord.RETENTION_MILLIS_DEFAULT,
                Duration.ofHours(1));
    }

    /// Creates a quota with the defaults for all features.
    public StorageQuota(long bytesMax) {
        this(bytesMax, Map.of());
    }

    public StorageQuota withRetention(long auditMillis, Duration history) {
        return new StorageQuota(bytesMax, featureBytes, sharedBytes, auditMillis, history);
    }

    /// Returns the current quota of a keyspace in bytes, or 0 if it has none.
    ///
    /// The features with a default quota divide half of `sharedBytes` into equal guaranteed parts.
    /// Beyond its part, a feature draws on the other half as a common pool, up to half of
    /// `bytesMax` in total. So no feature can take the guaranteed part of another.
    public long bytesMax(KeyspaceUsage usage, StoreUsage all) {
        long guaranteedBytes = guaranteedBytes(usage, all);
        if (!hasDefault(usage) || guaranteedBytes == 0) {
            return guaranteedBytes;
        }
        long takenBytes = all.all().stream()
                .filter(other -> other.keyspace() != usage.keyspace() && hasDefault(other))
                .mapToLong(other -> Math.max(0, countedBytes(other) - guaranteedBytes))
                .sum();
        long poolBytes = Math.max(0, sharedBytes / 2 - takenBytes);
        return guaranteedBytes + Math.min(poolBytes, Math.ceilDiv(bytesMax, 2) - guaranteedBytes);
    }

    /// Returns the part of [#bytesMax] that the data and the old versions of the other features
    /// leave. Without this bound, each guaranteed history could take the whole common pool.
    public long bytesMaxWithHistories(KeyspaceUsage usage, StoreUsage all) {
        long takenBytes = all.all().stream()
                .filter(other -> other.keyspace() != usage.keyspace() && hasDefault(other))
                .mapToLong(KeyspaceUsage::totalBytes)
                .sum();
        return Math.min(bytesMax(usage, all), Math.max(guaranteedBytes(usage, all), sharedBytes - takenBytes));
    }

    /// Returns the part of a keyspace's quota that does not depend on the other keyspaces, or 0 if
    /// it has no quota.
    long guaranteedBytes(KeyspaceUsage usage, StoreUsage all) {
        if (hasDefault(usage)) {
            return Math.ceilDiv(sharedBytes / 2, Math.max(2, all.modules().size()));
        }
        return Math.max(
                0, usage.keyspace() == KeyspaceId.CLIENTS ? bytesMax : featureBytes.getOrDefault(usage.name(), 0L));
    }

    private boolean hasDefault(KeyspaceUsage usage) {
        return usage.keyspace() != KeyspaceId.CLIENTS && !featureBytes.containsKey(usage.name());
    }

    /// Returns the bytes that are compared with the quota of a keyspace. The old versions of etcd's
    /// keys count, because only a client or a flag can remove them. Those of other features do not,
    /// because the leader compacts them when the feature needs their space.
    public static long countedBytes(KeyspaceUsage usage) {
        return usage.keyspace() == KeyspaceId.CLIENTS ? usage.totalBytes() : usage.liveBytes();
    }
}
