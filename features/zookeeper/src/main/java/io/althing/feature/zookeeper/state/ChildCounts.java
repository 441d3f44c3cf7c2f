package io.althing.feature.zookeeper.state;

/// What is stored of a node about its children, apart from the node: it changes with each of them,
/// and the data of the node may be large. A node that never had a child has no such record.
///
/// @param created how many children were ever created, and the number of the next sequential one
/// @param pzxid the last change of the list of children
record ChildCounts(int created, int current, long pzxid) {
    ChildCounts afterCreation(long zxid) {
        return new ChildCounts(created + 1, current + 1, zxid);
    }

    ChildCounts afterDeletion(long zxid) {
        return new ChildCounts(created, current - 1, zxid);
    }

    /// Each creation and each deletion counts.
    int cversion() {
        return 2 * created - current;
    }
}
