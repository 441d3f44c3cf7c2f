package io.althing.feature.kubernetes.state;

import org.jspecify.annotations.Nullable;

/// One version of an object. Its `resourceVersion` is the revision of its row. Versions are linked backwards, so
/// history and lists of an earlier revision need no scan of the store's changes.
///
/// @param previousRevision the revision of the version before; 0 if none is known
/// @param previousDeletion how the version before ended, if this one has created the object again
/// @param expiryMillis when the object is deleted; 0 for never
public record StoredObject(
        ObjectContent content,
        String user,
        long timeMillis,
        long previousRevision,
        @Nullable ObjectDeletion previousDeletion,
        long expiryMillis) {}
