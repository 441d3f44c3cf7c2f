package io.althing.feature.kubernetes.state;

/// The end of an object.
///
/// @param lastRevision the revision of its last version
/// @param user empty for a deletion by age
public record ObjectDeletion(long revision, long lastRevision, String user, long timeMillis) {}
