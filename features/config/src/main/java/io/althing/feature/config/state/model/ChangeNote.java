package io.althing.feature.config.state.model;

/// Who made a change, when and why.
///
/// @param user the authenticated user; empty while authentication is off, and for changes that the
///     cluster makes by itself
/// @param millis the cluster's time since 1970
/// @param reason for people; may be empty
public record ChangeNote(String user, long millis, String reason) {}
