package io.althing.feature.zookeeper.state;

import io.althing.store.data.Bytes;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A node as clients read it.
///
/// @param data the node's data; null and empty data are different values
/// @param ttlMillis the time to live of a TTL node; 0 for all other kinds of node
public record Znode(@Nullable Bytes data, List<AclEntry> acl, NodeKind kind, long ttlMillis, NodeStat stat) {}
