package io.althing.protocol.zookeeper.watch;

import io.althing.feature.zookeeper.state.AclEntry;
import io.althing.feature.zookeeper.state.Znode;
import io.althing.feature.zookeeper.state.ZnodeTree;
import io.althing.protocol.zookeeper.wire.ResponseEncoder;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A watch event for one path. Its frame is encoded once and sent to all watching clients.
public final class WatchNotification {
    public static final int NODE_CREATED = 1;
    public static final int NODE_DELETED = 2;
    public static final int NODE_DATA_CHANGED = 3;
    public static final int NODE_CHILDREN_CHANGED = 4;

    private final ResponseEncoder encoder;
    private final int type;
    private final String path;
    private final long zxid;
    private final ZnodeTree before;
    private final ZnodeTree after;
    private byte @Nullable [] frame;
    private @Nullable List<AclEntry> acl;

    WatchNotification(ResponseEncoder encoder, int type, String path, long zxid, ZnodeTree before, ZnodeTree after) {
        this.encoder = encoder;
        this.type = type;
        this.path = path;
        this.zxid = zxid;
        this.before = before;
        this.after = after;
    }

    int type() {
        return type;
    }

    public String path() {
        return path;
    }

    public byte[] frame() {
        if (frame == null) {
            frame = encoder.notification(zxid, type, path);
        }
        return frame;
    }

    /// Returns the ACL that decides who may receive the event. For a deleted node, this is the ACL
    /// that it had. For a node that was both created and deleted since the previous state, it is
    /// the ACL of the nearest existing ancestor.
    public List<AclEntry> acl() {
        if (acl == null) {
            acl = acl(path);
        }
        return acl;
    }

    private List<AclEntry> acl(String of) {
        Znode node = after.find(of);
        if (node == null) {
            node = before.find(of);
        }
        return node == null ? acl(WatchTable.parent(of)) : node.acl();
    }
}
