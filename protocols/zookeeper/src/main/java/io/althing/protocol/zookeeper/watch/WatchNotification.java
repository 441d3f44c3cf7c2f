package io.althing.protocol.zookeeper.watch;

import io.althing.feature.zookeeper.state.AclEntry;
import io.althing.protocol.zookeeper.wire.ResponseEncoder;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A watch event for one path. It is created on the applying thread, and then used on the event
/// loop. Its frame is encoded once and sent to all watching clients.
public final class WatchNotification {
    public static final int NODE_CREATED = 1;
    public static final int NODE_DELETED = 2;
    public static final int NODE_DATA_CHANGED = 3;
    public static final int NODE_CHILDREN_CHANGED = 4;

    private final ResponseEncoder encoder;
    private final int type;
    private final String path;
    private final long zxid;
    private final List<AclEntry> acl;
    private byte @Nullable [] frame;

    WatchNotification(ResponseEncoder encoder, int type, String path, long zxid, List<AclEntry> acl) {
        this.encoder = encoder;
        this.type = type;
        this.path = path;
        this.zxid = zxid;
        this.acl = acl;
    }

    /// Returns the [WatchMode] flags of the watches on the event's own path that the event fires.
    int modes() {
        return switch (type) {
            case NODE_DELETED -> WatchMode.ANY;
            case NODE_CHILDREN_CHANGED -> WatchMode.CHILDREN | WatchMode.PERSISTENT;
            default -> WatchMode.ANY & ~WatchMode.CHILDREN;
        };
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
        return acl;
    }
}
