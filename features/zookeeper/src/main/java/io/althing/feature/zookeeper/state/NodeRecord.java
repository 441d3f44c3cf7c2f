package io.althing.feature.zookeeper.state;

import io.althing.store.data.Bytes;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What is stored of a node, except for its children.
///
/// @param ttlMillis of [NodeKind#TTL], else 0
/// @param owner the session of an ephemeral node, else 0. The row is attached to its lease
/// @param ownAcl empty for the ACL that allows everything, which most nodes have
record NodeRecord(
        long czxid,
        long ctimeMillis,
        NodeKind kind,
        long ttlMillis,
        long owner,
        int aversion,
        List<AclEntry> ownAcl,
        Content content) {
    /// Longer data are in a row of their own, so that a check of an ACL or a version does not copy them.
    static final int INLINE_BYTES_MAX = 2_048;

    private static final List<AclEntry> OPEN = List.of(AclEntry.ANYONE);

    /// What a write of the data changes.
    ///
    /// @param inline null if the node has no data, or large data
    record Content(
            long mzxid,
            long mtimeMillis,
            int version,
            int length,
            @Nullable Bytes inline) {
        static Content of(long mzxid, long mtimeMillis, int version, @Nullable Bytes data) {
            int length = data == null ? 0 : data.length();
            return new Content(mzxid, mtimeMillis, version, length, length > INLINE_BYTES_MAX ? null : data);
        }

        boolean isLarge() {
            return inline == null && length > 0;
        }
    }

    /// Returns a reserved node that was never changed.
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

    static NodeRecord imported(ZooKeeperRequest.ImportedNode node) {
        var content = Content.of(node.mzxid(), node.mtimeMillis(), node.version(), node.data());
        return new NodeRecord(
                node.czxid(),
                node.ctimeMillis(),
                node.kind(),
                node.ttlMillis(),
                0,
                node.aversion(),
                own(node.acl()),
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

    NodeRecord withAcl(int newVersion, List<AclEntry> newAcl) {
        return new NodeRecord(czxid, ctimeMillis, kind, ttlMillis, owner, newVersion, own(newAcl), content);
    }

    NodeRecord withoutAclAndData() {
        return withAcl(aversion, OPEN)
                .withContent(Content.of(content.mzxid, content.mtimeMillis, content.version, null));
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
