package io.althing.protocol.zookeeper.watch;

/// The kinds of watches, as bit flags. A connection can have several kinds of watch on the same
/// path.
public final class WatchMode {
    /// Fires once, when the node is created or deleted, or its data changes.
    public static final int DATA = 1;

    /// Fires once: when the list of children changes, or the node is deleted.
    public static final int CHILDREN = 2;

    /// Fires on every change of the node or of its list of children, and stays set.
    public static final int PERSISTENT = 4;

    /// Fires whenever the node or a node below it is created, deleted or changed, and stays set. It
    /// gets no events for lists of children.
    public static final int RECURSIVE = 8;

    public static final int ANY = DATA | CHILDREN | PERSISTENT | RECURSIVE;

    private WatchMode() {}
}
