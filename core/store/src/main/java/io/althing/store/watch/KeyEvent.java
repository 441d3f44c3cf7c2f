package io.althing.store.watch;

import io.althing.store.data.KeyValue;
import org.jspecify.annotations.Nullable;

/// A change of one key, as a watcher receives it.
///
/// @param pair the new version. For a deletion, only the key and `modRevision` are set
/// @param previous the version before the change. It is null if the key is new, if the watcher did
///     not request it, or if it is compacted
public record KeyEvent(
        boolean isDelete, KeyValue pair, @Nullable KeyValue previous) {}
