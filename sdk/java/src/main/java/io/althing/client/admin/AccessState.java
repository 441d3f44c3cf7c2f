package io.althing.client.admin;

/// Whether authentication is enabled.
///
/// @param revision of users and roles; it rises with each change to them
public record AccessState(boolean isEnabled, long revision) {}
