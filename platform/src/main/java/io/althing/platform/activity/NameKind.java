package io.althing.platform.activity;

/// The kind of thing that a name stands for. A name is spelled as in the search and in the list of
/// changes. A plug-in can create further kinds.
///
/// @param label the unique name of the kind in the API, in lower-case letters and hyphens
public record NameKind(String label) {
    /// A key of etcd's API and of the SDK.
    public static final NameKind KEY = new NameKind("key");

    public static final NameKind ZNODE = new NameKind("znode");
    public static final NameKind CONSUL_KEY = new NameKind("consul-key");

    /// The name has no number of a database, because permissions have none either.
    public static final NameKind REDIS_KEY = new NameKind("redis-key");

    public static final NameKind REDIS_CHANNEL = new NameKind("redis-channel");
    public static final NameKind SERVICE = new NameKind("service");

    /// The name is `organisation/application/environment/cluster/name`.
    public static final NameKind CONFIG = new NameKind("config");

    public static final NameKind TOPIC = new NameKind("topic");

    /// A group of consumers.
    public static final NameKind GROUP = new NameKind("group");

    /// A lock, semaphore, election or barrier of the native API.
    public static final NameKind LOCK = new NameKind("lock");

    /// A counter, a rate limit or a pool of worker numbers.
    public static final NameKind COUNTER = new NameKind("counter");

    /// A resource that takes part in transactions, such as a JDBC URL.
    public static final NameKind DATABASE = new NameKind("database");

    /// A Kubernetes object, such as `deployments.apps/default/web`.
    public static final NameKind OBJECT = new NameKind("object");

    public static final NameKind STACK = new NameKind("stack");
}
