package io.althing.feature.zookeeper.state;

/// The counters of a node's children. They are stored separately from the node, because they change
/// with every created or deleted child, and the node's data may be large. A node that never had a
/// child needs no stored counters.
///
/// @param created how many children were ever created; this is also the number of the next
///     sequential child
/// @param current how many children exist now
/// @param pzxid the zxid of the last change of the list of children
record ChildCounts(int created, int current, long pzxid) {
    ChildCounts afterCreation(long zxid) {
        return new ChildCounts(created + 1, current + 1, zxid);
    }

    ChildCounts afterDeletion(long zxid) {
        return new ChildCounts(created, current - 1, zxid);
    }

    /// Returns ZooKeeper's `cversion`: the number of creations plus the number of deletions of
    /// children.
    int cversion() {
        return 2 * created - current;
    }
}
