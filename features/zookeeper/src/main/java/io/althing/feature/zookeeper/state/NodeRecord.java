package io.althing.feature.zookeeper.state;

import io.althing.store.data.ByteReader;
import io.althing.store.data.ByteWriter;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyValue;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What is stored of a node, except for its children. The format is on disk.
///
/// @param ttlMillis of [NodeKind#TTL], else 0
/// @param owner the session of an ephemeral node, else 0; stored as the lease of the key
/// @param content has the data from `dataFrom` to its end, so that a reader that does not need them
///     does not copy them; null for no data
record NodeRecord(
        long czxid,
        long mzxid,
        long ctimeMillis,
        long mtimeMillis,
        int version,
        int aversion,
        NodeKind kind,
        long ttlMillis,
        long owner,
        List<AclEntry> acl,
        @Nullable Bytes content,
        int dataFrom) {
    private static final List<AclEntry> OPEN = List.of(AclEntry.ANYONE);
    private static final NodeKind[] KINDS = NodeKind.values();
    private static final int KIND_BITS = 3;
    private static final int HAS_DATA = 4;
    private static final int IS_OPEN = 8;

    /// A reserved node that was never changed.
    static NodeRecord reserved(String path) {
        boolean isConfig = path.equals(TreeKeys.CONFIG);
        var acl = isConfig ? List.of(new AclEntry(AclEntry.READ, "world", "anyone")) : OPEN;
        return new NodeRecord(0, 0, 0, 0, 0, isConfig ? -1 : 0, NodeKind.PERSISTENT, 0, 0, acl, Bytes.EMPTY, 0);
    }

    static NodeRecord created(
            long zxid, long timeMillis, TreeOperation.Create create, List<AclEntry> acl, long session) {
        return new NodeRecord(
                zxid,
                zxid,
                timeMillis,
                timeMillis,
                0,
                0,
                create.kind(),
                create.kind() == NodeKind.TTL ? create.ttlMillis() : 0,
                create.kind() == NodeKind.EPHEMERAL ? session : 0,
                acl,
                create.data(),
                0);
    }

    static NodeRecord imported(ZooKeeperRequest.ImportedNode node) {
        return new NodeRecord(
                node.czxid(),
                node.mzxid(),
                node.ctimeMillis(),
                node.mtimeMillis(),
                node.version(),
                node.aversion(),
                node.kind(),
                node.ttlMillis(),
                0,
                node.acl().isEmpty() ? OPEN : node.acl(),
                node.data(),
                0);
    }

    NodeRecord withData(long zxid, long timeMillis, int newVersion, @Nullable Bytes data) {
        return new NodeRecord(
                czxid, zxid, ctimeMillis, timeMillis, newVersion, aversion, kind, ttlMillis, owner, acl, data, 0);
    }

    NodeRecord withAcl(int newVersion, List<AclEntry> newAcl) {
        return new NodeRecord(
                czxid,
                mzxid,
                ctimeMillis,
                mtimeMillis,
                version,
                newVersion,
                kind,
                ttlMillis,
                owner,
                newAcl,
                content,
                dataFrom);
    }

    int dataLength() {
        return content == null ? 0 : content.length() - dataFrom;
    }

    @Nullable
    Bytes data() {
        return content == null || dataFrom == 0
                ? content
                : Bytes.wrap(Arrays.copyOfRange(content.array(), dataFrom, content.length()));
    }

    NodeStat stat(ChildCounts childCounts) {
        return new NodeStat(
                czxid,
                mzxid,
                ctimeMillis,
                mtimeMillis,
                version,
                childCounts.cversion(),
                aversion,
                owner,
                dataLength(),
                childCounts.current(),
                childCounts.pzxid());
    }

    Bytes encode() {
        boolean isOpen = acl.equals(OPEN);
        var out = new ByteWriter(48);
        out.writeByte(kind.ordinal() | (content == null ? 0 : HAS_DATA) | (isOpen ? IS_OPEN : 0));
        out.writeVarint(czxid).writeVarint(mzxid - czxid);
        out.writeVarint(ctimeMillis).writeVarint(mtimeMillis - ctimeMillis);
        out.writeVarint(Integer.toUnsignedLong(version)).writeVarint(Integer.toUnsignedLong(aversion));
        if (kind == NodeKind.TTL) {
            out.writeVarint(ttlMillis);
        }
        if (!isOpen) {
            writeAcl(out, acl);
        }
        byte[] head = out.toByteArray();
        if (content == null) {
            return Bytes.wrap(head);
        }
        byte[] value = Arrays.copyOf(head, head.length + dataLength());
        System.arraycopy(content.array(), dataFrom, value, head.length, dataLength());
        return Bytes.wrap(value);
    }

    static NodeRecord decode(KeyValue pair) {
        var in = new ByteReader(pair.value().array());
        int flags = in.readByte();
        var kind = KINDS[flags & KIND_BITS];
        long czxid = in.readVarint();
        long mzxid = czxid + in.readVarint();
        long ctimeMillis = in.readVarint();
        long mtimeMillis = ctimeMillis + in.readVarint();
        int version = (int) in.readVarint();
        int aversion = (int) in.readVarint();
        long ttlMillis = kind == NodeKind.TTL ? in.readVarint() : 0;
        var acl = (flags & IS_OPEN) == 0 ? readAcl(in) : OPEN;
        return new NodeRecord(
                czxid,
                mzxid,
                ctimeMillis,
                mtimeMillis,
                version,
                aversion,
                kind,
                ttlMillis,
                pair.lease(),
                acl,
                (flags & HAS_DATA) == 0 ? null : pair.value(),
                in.position());
    }

    static void writeAcl(ByteWriter out, List<AclEntry> acl) {
        out.writeVarint(acl.size());
        for (AclEntry entry : acl) {
            out.writeVarint(Integer.toUnsignedLong(entry.permissions()));
            out.writeText(entry.scheme()).writeText(entry.id());
        }
    }

    static List<AclEntry> readAcl(ByteReader in) {
        int count = in.readCount();
        var acl = new ArrayList<AclEntry>(count);
        for (int i = 0; i < count; i++) {
            acl.add(new AclEntry((int) in.readVarint(), in.readText(), in.readText()));
        }
        return acl;
    }
}
