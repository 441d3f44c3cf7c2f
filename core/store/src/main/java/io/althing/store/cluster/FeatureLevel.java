package io.althing.store.cluster;

/// Defines the feature levels. The cluster's feature level says which commands all of its members
/// understand.
///
/// A new version of the program may add commands at a higher level. They are used only after every
/// member runs such a version and a command in the log has raised the level. The level is never
/// lowered, because the new commands stay in the log.
public final class FeatureLevel {
    /// The level at which a new cluster starts.
    public static final int FIRST = 1;

    /// The level that version 1.1 adds.
    public static final int SECOND = 2;

    /// The level that version 1.2 adds.
    public static final int THIRD = 3;

    /// The level that this version of the program supports.
    public static final int NEWEST = THIRD;

    /// The newest level that a release has; version 1.2 has level 3. The stored formats and the
    /// behaviour of the levels up to this one never change, so each change needs a higher level.
    /// Only tests read this constant, to enforce that rule.
    public static final int RELEASED = THIRD;

    private FeatureLevel() {}
}
