package io.althing.store.keyspace;

import io.althing.store.tree.Tree;

/// The index and the size of one keyspace in a published state. Immutable.
///
/// @param isResident whether the values of current keys are kept in memory
/// @param liveBytes the total size of the current keys and values
/// @param memoryBytes the sum of [KeyEntry#memoryBytes] over all current keys
public record KeyspaceState(int number, boolean isResident, Tree<KeyEntry> keys, long liveBytes, long memoryBytes) {}
