package io.althing.store.cluster;

/// Feature levels: which commands all members of a cluster know. A new version of the program may
/// add commands; they are used only once every member runs a version that knows them, which a
/// command in the log records. A level is never lowered, as its commands stay in the log.
public final class FeatureLevel {
    /// The level at which a new cluster starts.
    public static final int FIRST = 1;

    /// Adds budgets at apply, limits of users, owners of leases, and the time of a majority.
    public static final int BOUNDED_WORK = 2;

    /// Counts memory and leases as stored bytes, shares the audit log among users, and protects Consul's
    /// sessions and Seata's row locks.
    public static final int ISOLATED_USERS = 3;

    /// Adds the objects of Kubernetes and the keys of Redis.
    public static final int KUBERNETES_AND_REDIS = 4;

    /// Adds stacks, tasks and actors, transactions over keys, and what older clients of other systems need.
    public static final int STACKS_AND_TASKS = 5;

    /// The level that this version of the program supports.
    public static final int NEWEST = STACKS_AND_TASKS;

    private FeatureLevel() {}
}
