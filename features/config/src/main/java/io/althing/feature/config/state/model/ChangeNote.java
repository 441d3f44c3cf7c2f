package io.althing.feature.config.state.model;

/// Records who made a change, when and why.
///
/// @param user the authenticated user; empty while authentication is disabled, and for changes that
///     the cluster makes by itself
/// @param millis the cluster's time of the change, in milliseconds since 1970
/// @param reason a text for people that says why the change was made; may be empty
public record ChangeNote(String user, long millis, String reason) {}
