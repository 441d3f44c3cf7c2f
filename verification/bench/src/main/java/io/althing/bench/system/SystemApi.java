package io.althing.bench.system;

/// The API of a system's members.
public enum SystemApi {
    ETCD,
    /// etcd's API and Althing's native one.
    ALTHING,
    /// That of ZooKeeper, and of Althing with its protocol `zookeeper`.
    ZOOKEEPER,
    KAFKA,
    ROCKETMQ,
    /// That of Consul or Redis, which no trial uses.
    OTHER,
    /// etcd's API without any function.
    NONE
}
