package io.althing.store.keyspace;

import io.althing.store.tree.Tree;

/// One keyspace as of one published state. Immutable.
///
/// @param isResident whether values of current keys are in memory
/// @param liveBytes keys and values of current pairs
/// @param memoryBytes the sum of [KeyEntry#memoryBytes]
public record KeyspaceState(int number, boolean isResident, Tree<KeyEntry> keys, long liveBytes, long memoryBytes) {}
