package io.althing.store.module;

/// The settings of a module's keyspace. They must be the same on all members, so change a quota
/// only together with a new feature level.
///
/// @param isResident whether the values of current keys are kept in memory. Choose this for a small
///     keyspace that every request reads
/// @param quotaBytes the limit for the size of the current keys and values. A request that would
///     grow them beyond it is refused. 0 means no limit
public record KeyspaceOptions(boolean isResident, long quotaBytes) {
    public static final KeyspaceOptions ON_DISK = new KeyspaceOptions(false, 0);
    public static final KeyspaceOptions RESIDENT = new KeyspaceOptions(true, 0);

    public KeyspaceOptions {
        if (quotaBytes < 0) {
            throw new IllegalArgumentException("a quota of " + quotaBytes + " bytes: choose 0 or more");
        }
    }

    public KeyspaceOptions withQuota(long bytes) {
        return new KeyspaceOptions(isResident, bytes);
    }
}
