package io.althing.feature.config.state.model;

/// The way in which a release was created.
public enum ReleaseKind {
    PUBLISHED,
    /// The file of an earlier release was released again.
    ROLLBACK,
    /// The file was released only to the clients of a canary.
    CANARY,
    /// The file of a canary was released to all clients.
    PROMOTION,
    /// The namespace's file was removed.
    REMOVAL
}
