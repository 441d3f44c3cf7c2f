package io.althing.feature.config.state;

/// The numbers of entries in the configuration, for metrics.
///
/// @param namespaces the number of namespaces, with or without a release
/// @param scheduled the number of drafts and canaries whose release to all clients is scheduled
/// @param reports the number of client reports; a client has one report for each namespace that it
///     uses
public record ConfigTotals(int namespaces, int drafts, int scheduled, int reports) {}
