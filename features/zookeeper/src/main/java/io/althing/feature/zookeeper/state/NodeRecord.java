package io.althing.feature.zookeeper.state;

import io.althing.platform.encoding.Since;
import io.althing.store.auth.AuthState;
import io.althing.store.data.Bytes;
import io.althing.store.module.ClusterTime;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The stored form of a node. The counters of its children are stored separately, in [ChildCounts].
///
/// @param ttlMillis the time to live of a TTL node; 0 for all other kinds of node
/// @param owner the session that owns an ephemeral node; 0 for all other kinds of node. The row is
///     attached to the lease of that session
/// @param ownAcl the node's ACL; empty stands for the ACL that allows everything to everyone, which
///     most nodes have
record NodeRecord(
        long czxid,
        long ctimeMillis,
        NodeKind kind,
        long ttlMillis,
        long owner,
        int aversion,
        List<AclEntry> ownAcl,
        Content content) {
    /// The maximum size of data that is stored in the node's own row. Larger data has a separate
    /// row, so that checking an ACL or a version does not copy it.
    static final int INLINE_BYTES_MAX = 2_048;

    private static final List<AclEntry> OPEN = List.of(AclEntry.ANYONE);

    /// The fields of a node that change when its data is written.
    ///
    /// @param inline the data; null if the node has no data, or if the data is stored in a separate
    ///     row
    /// @param ttlStartMillis the steady time at which the TTL of a TTL node began; 0 for other
    ///     nodes, and at feature level 1, where the TTL begins at `mtimeMillis`
    record Content(
            long mzxid,
            long mtimeMillis,
            int version,
            int length,
            @Nullable Bytes inline,
            @Since(2) long ttlStartMillis) {
        static Content of(long mzxid, long mtimeMillis, int version, @Nullable Bytes data) {
            int length = data == null ? 0 : data.length();
            return new Content(mzxid, mtimeMillis, version, length, length > INLINE_BYTES_MAX ? null : data, 0);
        }

        boolean isLarge() {
            return inline == null && length > 0;
        }
    }

    /// Returns the initial state of a reserved node, such as `/zookeeper`, which exists without
    /// being stored.
    static NodeRecord reserved(String path) {
        boolean isConfig = path.equals(ZnodePaths.CONFIG);
        List<AclEntry> acl = isConfig ? List.of(new AclEntry(AclEntry.READ, "world", "anyone")) : List.of();
        return new NodeRecord(
                0, 0, NodeKind.PERSISTENT, 0, 0, isConfig ? -1 : 0, acl, Content.of(0, 0, 0, Bytes.EMPTY));
    }

    static NodeRecord created(
            long zxid, long timeMillis, TreeOperation.Create create, List<AclEntry> acl, long session) {
        long ttlMillis = create.kind() == NodeKind.TTL ? create.ttlMillis() : 0;
        long owner = create.kind() == NodeKind.EPHEMERAL ? session : 0;
        var content = Content.of(zxid, timeMillis, 0, create.data());
        return new NodeRecord(zxid, timeMillis, create.kind(), ttlMillis, owner, 0, own(acl), content);
    }

    static NodeRecord imported(ZooKeeperRequest.ImportedNode node, long owner, AuthState auth) {
        var content = Content.of(node.mzxid(), node.mtimeMillis(), node.version(), node.data());
        return new NodeRecord(
                node.czxid(),
                node.ctimeMillis(),
                owner == 0 ? node.kind() : NodeKind.EPHEMERAL,
                node.ttlMillis(),
                owner,
                node.aversion(),
                own(AclCheck.stamped(node.acl(), auth)),
                content);
    }

    private static List<AclEntry> own(List<AclEntry> acl) {
        return acl.equals(OPEN) ? List.of() : acl;
    }

    List<AclEntry> acl() {
        return ownAcl.isEmpty() ? OPEN : ownAcl;
    }

    NodeRecord withContent(Content newContent) {
        return new NodeRecord(czxid, ctimeMillis, kind, ttlMillis, owner, aversion, ownAcl, newContent);
    }

    /// Returns this node with its TTL counted in steady time, from its last change on.
    NodeRecord timed(ClusterTime time) {
        if (kind != NodeKind.TTL || !time.isSteady()) {
            return this;
        }
        long startMillis = Math.max(1, time.endOf(content.mtimeMillis, 0));
        return withContent(new Content(
                content.mzxid, content.mtimeMillis, content.version, content.length, content.inline, startMillis));
    }

    /// Returns the steady time at which the TTL of a TTL node ends.
    long ttlEndMillis() {
        return Math.max(0, (content.ttlStartMillis == 0 ? content.mtimeMillis : content.ttlStartMillis) + ttlMillis);
    }

    NodeRecord withAcl(int newVersion, List<AclEntry> newAcl) {
        return new NodeRecord(czxid, ctimeMillis, kind, ttlMillis, owner, newVersion, own(newAcl), content);
    }

    NodeRecord withoutAclAndData() {
        return withAcl(aversion, OPEN)
                .withContent(new Content(
                        content.mzxid, content.mtimeMillis, content.version, 0, null, content.ttlStartMillis));
    }

    int dataLength() {
        return content.length;
    }

    NodeStat stat(ChildCounts childCounts) {
        return new NodeStat(
                czxid,
                content.mzxid,
                ctimeMillis,
                content.mtimeMillis,
                content.version,
                childCounts.cversion(),
                aversion,
                owner,
                content.length,
                childCounts.current(),
                childCounts.pzxid());
    }
}
