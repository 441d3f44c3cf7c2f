package io.althing.client.admin;

/// The state of authentication in the cluster.
///
/// @param revision a counter that increases with each change to users and roles
public record AccessState(boolean isEnabled, long revision) {}
