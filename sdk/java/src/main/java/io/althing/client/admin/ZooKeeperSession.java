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
}
