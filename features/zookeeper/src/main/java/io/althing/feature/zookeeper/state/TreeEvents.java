package io.althing.feature.zookeeper.state;

import io.althing.platform.state.Empty;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyValue;
import java.util.List;

/// All changes of the tree in one revision, in the order in which they were made. The state machine
/// writes them to [#KEY] whenever the tree changes, so a watch of that key receives every change.
///
/// @param zxid the zxid of these changes
/// @param events the changes; empty if only an ACL changed
public record TreeEvents(long zxid, List<TreeEvent> events) {
    /// The key, in the keyspace of [ZooKeeperModule], that holds the events of the latest change.
    public static final Bytes KEY = TreeTables.LAST_EVENTS.bytesOf(Empty.VALUE);

    public static final TreeEvents NONE = new TreeEvents(0, List.of());

    public TreeEvents {
        events = List.copyOf(events);
    }

    /// Decodes the events from one stored version of [#KEY].
    public static TreeEvents of(KeyValue pair) {
        return TreeTables.LAST_EVENTS.rowOf(pair).value();
    }
}
