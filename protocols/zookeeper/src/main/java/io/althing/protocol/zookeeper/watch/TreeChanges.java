package io.althing.protocol.zookeeper.watch;

import io.althing.feature.zookeeper.state.AclEntry;
import io.althing.feature.zookeeper.state.TreeEvent;
import io.althing.feature.zookeeper.state.TreeEvents;
import io.althing.feature.zookeeper.state.ZnodeTree;
import io.althing.protocol.zookeeper.wire.ResponseEncoder;
import io.althing.store.watch.KeyEvent;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Turns the changes between two states of the tree into watch events. Each event gets the ACL that
/// decides who may receive it, so that the event loop can fire it without reading the store.
final class TreeChanges {
    /// The watch events of one revision.
    record Change(long revision, List<WatchNotification> events) {}

    private final ResponseEncoder encoder;
    private final ZnodeTree before;
    private final ZnodeTree after;
    private final Map<String, List<AclEntry>> acls = new HashMap<>();

    TreeChanges(ResponseEncoder encoder, ZnodeTree before, ZnodeTree after) {
        this.encoder = encoder;
        this.before = before;
        this.after = after;
    }

    /// Converts one version of [TreeEvents#KEY]. This may read from the disk.
    Change of(KeyEvent keyEvent) {
        TreeEvents stored = TreeEvents.of(keyEvent.pair());
        var events = new ArrayList<WatchNotification>();
        for (TreeEvent event : stored.events()) {
            int type = switch (event.type()) {
                case CREATED -> WatchNotification.NODE_CREATED;
                case DELETED -> WatchNotification.NODE_DELETED;
                case DATA_CHANGED -> WatchNotification.NODE_DATA_CHANGED;
            };
            events.add(notification(type, event.path(), stored.zxid()));
            if (event.type() != TreeEvent.Type.DATA_CHANGED) {
                events.add(notification(
                        WatchNotification.NODE_CHILDREN_CHANGED, WatchTable.parent(event.path()), stored.zxid()));
            }
        }
        return new Change(keyEvent.pair().modRevision(), events);
    }

    private WatchNotification notification(int type, String path, long zxid) {
        return new WatchNotification(encoder, type, path, zxid, aclOf(path));
    }

    private List<AclEntry> aclOf(String path) {
        List<AclEntry> acl = acls.get(path);
        if (acl == null) {
            acl = after.acl(path);
            acl = acl == null ? before.acl(path) : acl;
            acl = acl == null ? aclOf(WatchTable.parent(path)) : acl;
            acls.put(path, acl);
        }
        return acl;
    }
}
