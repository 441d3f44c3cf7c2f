package io.althing.store.cluster;

/// Feature levels: which commands all members of a cluster know. A new version of the program may
/// add commands; they are used only once every member runs a version that knows them, which a
/// command in the log records. A level is never lowered, as its commands stay in the log.
public final class FeatureLevel {
    public static final int FIRST = 1;

    /// A member replaces another in one step, and members compare their states.
    public static final int MEMBER_REPLACEMENT = 2;

    /// Any member sends snapshots, not only the leader.
    public static final int FOLLOWER_SNAPSHOTS = 3;

    /// Locks, counters and other requests to the coordination module.
    public static final int COORDINATION = 4;

    /// A request that arrives after its cancellation stays cancelled; sessions have an owner.
    public static final int SESSION_OWNERS = 5;

    /// Changes of the cluster itself are in the audit log, and a lock can be released by force.
    public static final int AUDIT = 6;

    /// The holder of a lock that is released by force is notified.
    public static final int FORCED_RELEASE_NOTICES = 7;

    /// Alarms of members whose disk is nearly full.
    public static final int DISK_ALARMS = 8;

    /// Requests to any state machine module, batches over several of them, leases in milliseconds;
    /// members publish which modules they have.
    public static final int MODULES = 9;

    /// The store remembers which leases modules granted for themselves; see
    /// [io.althing.store.module.KeyspaceView#hasClientLease].
    public static final int OWN_LEASES = 10;

    /// Requests to the configuration can be repeated, and reports of clients are limited.
    public static final int REPEATABLE_CONFIG_REQUESTS = 11;

    /// Transactions across services. A member without them cannot open a store that has any.
    public static final int TRANSACTIONS = 12;

    /// Topics and consumer groups. A member without them cannot open a store that has any.
    public static final int MESSAGING = 13;

    /// Log entries have the time of the leader: see [io.althing.store.module.Workspace#timeMillis].
    public static final int LOG_TIMES = 14;

    /// A request to a module can have several users, whose permissions add up.
    public static final int SEVERAL_USERS = 15;

    /// The level that this version of the program supports.
    public static final int NEWEST = SEVERAL_USERS;

    private FeatureLevel() {}
}
