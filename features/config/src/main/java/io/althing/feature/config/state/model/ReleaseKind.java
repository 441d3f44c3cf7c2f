package io.althing.feature.config.state.model;

/// How a release came about.
public enum ReleaseKind {
    PUBLISHED,
    /// Has the file of an earlier release.
    ROLLBACK,
    /// For some clients only.
    CANARY,
    /// Has the file of a canary, for all clients.
    PROMOTION,
    /// The namespace has no file from then on.
    REMOVAL
}
