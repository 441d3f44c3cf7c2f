package io.althing.feature.zookeeper.state;

import io.althing.store.data.Bytes;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A change of one node, or a check within a transaction.
public sealed interface TreeOperation {
    /// The expected version that matches every version of a node.
    int ANY_VERSION = -1;

    String path();

    /// Creates a node.
    ///
    /// @param data the node's data; null and empty data are different values
    /// @param isSequential whether the parent's counter of created children is appended to the path
    /// @param ttlMillis the time to live of a TTL node; 0 for all other kinds of node
    record Create(
            String path, @Nullable Bytes data, List<AclEntry> acl, NodeKind kind, boolean isSequential, long ttlMillis)
            implements TreeOperation {
        public Create {
            acl = List.copyOf(acl);
        }
    }

    record Delete(String path, int version) implements TreeOperation {}

    record SetData(String path, @Nullable Bytes data, int version) implements TreeOperation {}

    /// Replaces the ACL of a node.
    ///
    /// @param version the expected version of the ACL, or [#ANY_VERSION]
    record SetAcl(String path, List<AclEntry> acl, int version) implements TreeOperation {
        public SetAcl {
            acl = List.copyOf(acl);
        }
    }

    record CheckVersion(String path, int version) implements TreeOperation {}
}
