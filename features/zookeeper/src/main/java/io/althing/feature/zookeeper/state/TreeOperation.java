package io.althing.feature.zookeeper.state;

import io.althing.store.data.Bytes;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A change of one node, or a check within a transaction.
public sealed interface TreeOperation {
    /// Matches every version.
    int ANY_VERSION = -1;

    String path();

    /// @param data null is not the same as empty
    /// @param isSequential whether the parent's counter is appended to the path
    /// @param ttlMillis of [NodeKind#TTL], else 0
    record Create(
            String path, @Nullable Bytes data, List<AclEntry> acl, NodeKind kind, boolean isSequential, long ttlMillis)
            implements TreeOperation {
        public Create {
            acl = List.copyOf(acl);
        }
    }

    record Delete(String path, int version) implements TreeOperation {}

    record SetData(String path, @Nullable Bytes data, int version) implements TreeOperation {}

    /// @param version of the ACL
    record SetAcl(String path, List<AclEntry> acl, int version) implements TreeOperation {
        public SetAcl {
            acl = List.copyOf(acl);
        }
    }

    record CheckVersion(String path, int version) implements TreeOperation {}
}
