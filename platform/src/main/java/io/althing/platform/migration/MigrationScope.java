package io.althing.platform.migration;

/// The part of a feature's data that one migration copies.
///
/// @param prefix selects the items; empty for all of them
/// @param lease the lease of the migration's *stand-ins*. If a client of the old system holds an
///     item with its session, such as a lock, the migration creates a copy with this lease. That
///     stand-in keeps the clients of this cluster from taking the same lock
public record MigrationScope(String prefix, long lease) {}
