package io.althing.chaos.load;

import java.util.Locale;

/// The client loads that a chaos run can use.
public enum LoadKind {
    KEYS("keys, watches, leases, and locks as etcd's clients build them"),
    LOCKS("locks of the SDK in processes that are paused and killed; resources check fencing tokens"),
    UNFENCED_LOCKS("the same without fencing tokens, to show that updates are lost"),
    MESSAGES("producers and consumers of a topic: ordered and delayed messages, and commits with keys"),
    TRANSACT("transactions over keys in two clusters; clients die, ranges move, clocks do not jump"),
    ETCD("the traffic and the validator of etcd's robustness tests; needs Go"),
    ZOOKEEPER("a client of ZooKeeper, judged by Porcupine; needs Go"),
    CONSUL("Consul's client, judged by Porcupine; needs Go"),
    REDIS("a client of Redis, judged by Porcupine; needs Go");

    private final String description;

    LoadKind(String says) {
        this.description = says;
    }

    public String description() {
        return description;
    }

    /// Returns whether the checker of another project judges this load.
    public boolean isJudged() {
        return this == ETCD || this == ZOOKEEPER || this == CONSUL || this == REDIS;
    }

    /// Returns the name that is used on the command line.
    public String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
