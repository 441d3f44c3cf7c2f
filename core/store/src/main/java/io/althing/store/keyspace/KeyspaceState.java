package io.althing.store.keyspace;

import io.althing.store.tree.Tree;

/// The index and the size of one keyspace in one state. Immutable.
///
/// @param liveBytes the total size of the current keys and values
public record KeyspaceState(int number, Tree<KeyEntry> keys, long liveBytes) {}
