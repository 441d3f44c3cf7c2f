package io.althing.store.cluster;

/// Feature levels: which commands all members of a cluster know. A new version of the program may
/// add commands; they are used only once every member runs a version that knows them, which a
/// command in the log records. A level is never lowered, as its commands stay in the log.
public final class FeatureLevel {
    /// The level at which a new cluster starts.
    public static final int FIRST = 1;

    /// The level that this version of the program supports. Until version 1.0 it is the only one:
    /// stored formats may change without a new level, and only tests use higher levels.
    public static final int NEWEST = FIRST;

    private FeatureLevel() {}
}
