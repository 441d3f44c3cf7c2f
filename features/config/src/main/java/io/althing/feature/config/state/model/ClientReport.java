package io.althing.feature.config.state.model;

/// Records which release of a namespace a client has, and whether it works.
///
/// @param release the latest release that the client received
/// @param message why the release failed at the client; empty if it did not fail
/// @param millis the cluster's time of the report, in milliseconds since 1970
public record ClientReport(ConfigClient client, long release, ReportStatus status, String message, long millis) {}
