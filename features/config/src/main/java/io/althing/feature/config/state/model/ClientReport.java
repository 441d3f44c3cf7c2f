package io.althing.feature.config.state.model;

/// Which release a client has.
///
/// @param release the last one that it received
/// @param message why it failed; empty for none
/// @param millis the cluster's time of the report, since 1970
public record ClientReport(ConfigClient client, long release, ReportStatus status, String message, long millis) {}
