package io.althing.feature.config.state;

/// @param namespaces with or without a release
/// @param scheduled drafts and canaries that are released for all clients at a time
/// @param reports by clients, one for each namespace that they have
public record ConfigTotals(int namespaces, int drafts, int scheduled, int reports) {}
