package io.althing.client.admin;

import java.time.Duration;
import java.util.List;

/// A session of a ZooKeeper client.
///
/// @param client address of its connection
/// @param ephemerals paths of its ephemeral nodes, at most 100
/// @param ephemeralsTotal their number, including those not listed
public record ZooKeeperSession(long id, Duration timeout, String client, List<String> ephemerals, int ephemeralsTotal) {
    public ZooKeeperSession {
        ephemerals = List.copyOf(ephemerals);
    }

    static ZooKeeperSession of(io.althing.api.v1.ZooKeeperSession wire) {
        return new ZooKeeperSession(
                wire.getId(),
                Duration.ofMillis(wire.getTimeoutMillis()),
                wire.getClient(),
                wire.getEphemeralsList(),
                wire.getEphemeralsTotal());
    }
}
