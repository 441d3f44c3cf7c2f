package io.althing.feature.zookeeper.state;

import io.althing.platform.state.Empty;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyValue;
import java.util.List;

/// The changes of one revision, in the order in which they were made. The state machine writes them
/// to [#KEY] with each change of the tree, so a watch of this key receives all of them.
///
/// @param zxid of these changes
/// @param events empty if only an ACL changed
public record TreeEvents(long zxid, List<TreeEvent> events) {
    /// In the keyspace of the module.
    public static final Bytes KEY = TreeTables.LAST_EVENTS.bytesOf(Empty.VALUE);

    public static final TreeEvents NONE = new TreeEvents(0, List.of());

    public TreeEvents {
        events = List.copyOf(events);
    }

    /// Returns the events in a version of [#KEY].
    public static TreeEvents of(KeyValue pair) {
        return TreeTables.LAST_EVENTS.rowOf(pair).value();
    }
}
