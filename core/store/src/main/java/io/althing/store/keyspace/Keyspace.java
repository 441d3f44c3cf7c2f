package io.althing.store.keyspace;

import io.althing.store.watch.WatchHub;

/// The long-lived parts of one keyspace: the reader of its versions, its watchers and its history.
/// The index is not here, but in the published [KeyspaceState].
public record Keyspace(int number, VersionReader versionReader, WatchHub watches, KeyspaceHistory history) {}
