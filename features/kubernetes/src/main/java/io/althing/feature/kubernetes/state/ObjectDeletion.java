package io.althing.feature.kubernetes.state;

/// The record of an object's deletion, which is kept for history and for lists at earlier
/// revisions.
///
/// @param revision the revision of the deletion
/// @param lastRevision the revision of the object's last version
/// @param user the user who deleted the object; empty if it expired
public record ObjectDeletion(long revision, long lastRevision, String user, long timeMillis) {}
