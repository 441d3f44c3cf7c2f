package io.althing.client.admin;

import io.althing.client.kv.Bytes;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/// A node of the tree that ZooKeeper clients use.
///
/// @param data the node's data; empty if the data is null, which differs from zero bytes
/// @param ttl the time to live of a [Kind#TTL] node; zero for all other kinds
public record Znode(String path, Optional<Bytes> data, List<Acl> acl, Kind kind, Duration ttl, Stat stat) {
    public Znode {
        acl = List.copyOf(acl);
    }

    /// How long a node lives.
    public enum Kind {
        PERSISTENT,
        /// The node is deleted when the session that created it ends.
        EPHEMERAL,
        /// The node is deleted some time after its last child was deleted.
        CONTAINER,
        /// The node is deleted when it has no children and has not changed for its time to live.
        TTL
    }

    /// An entry of a node's access control list, which grants permissions to a group of clients.
    ///
    /// @param permissions a bit mask of 1 (READ), 2 (WRITE), 4 (CREATE), 8 (DELETE) and 16 (ADMIN)
    public record Acl(int permissions, String scheme, String id) {
        /// All permissions for every client.
        public static final Acl ANYONE = new Acl(31, "world", "anyone");
    }

    /// The metadata of a node, as ZooKeeper defines it. A zxid is the id of a change.
    ///
    /// @param czxid the zxid at which the node was created
    /// @param mzxid the zxid at which the data last changed
    /// @param version the number of changes to the data
    /// @param cversion the number of changes to the list of children
    /// @param aversion the number of changes to the ACL
    /// @param ephemeralOwner the id of the session that owns an ephemeral node; otherwise 0
    /// @param pzxid the zxid at which the list of children last changed
    public record Stat(
            long czxid,
            long mzxid,
            Instant created,
            Instant modified,
            int version,
            int cversion,
            int aversion,
            long ephemeralOwner,
            int dataLength,
            int childCount,
            long pzxid) {
        /// Returns how many children were ever created. The next sequential child gets this number.
        public int createdChildren() {
            return (cversion + childCount) >>> 1;
        }
    }
}
