package io.althing.feature.zookeeper.state;

import io.althing.store.data.Bytes;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A node as clients read it.
///
/// @param data null is not the same as empty
/// @param ttlMillis of [NodeKind#TTL], else 0
public record Znode(@Nullable Bytes data, List<AclEntry> acl, NodeKind kind, long ttlMillis, NodeStat stat) {}
