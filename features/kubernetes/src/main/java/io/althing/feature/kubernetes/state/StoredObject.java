package io.althing.feature.kubernetes.state;

import org.jspecify.annotations.Nullable;

/// One stored version of an object. Its `resourceVersion` is the revision of its row. Each version
/// links to the previous one, so history and lists at an earlier revision need not scan the changes
/// of the store.
///
/// @param previousRevision the revision of the previous version; 0 if none is known
/// @param previousDeletion the deletion of the previous version, if this version has created the
///     object again; otherwise null
/// @param expiryMillis the steady time at which the object expires and is deleted; 0 for never
public record StoredObject(
        ObjectContent content,
        String user,
        long timeMillis,
        long previousRevision,
        @Nullable ObjectDeletion previousDeletion,
        long expiryMillis) {
    StoredObject withExpiry(long millis) {
        return new StoredObject(content, user, timeMillis, previousRevision, previousDeletion, millis);
    }
}
