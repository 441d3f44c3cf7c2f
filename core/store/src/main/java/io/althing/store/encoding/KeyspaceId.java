package io.althing.store.encoding;

/// Defines the numbers that identify keyspaces on disk. All keyspaces share one sequence of
/// revisions.
public final class KeyspaceId {
    /// The keyspace that clients read and write directly, as in etcd. Each state machine module
    /// uses its module number, from 1 on, as the number of its keyspace.
    public static final int CLIENTS = 0;

    /// The highest keyspace number, because the number is stored in one byte.
    public static final int MAX = 255;

    private KeyspaceId() {}
}
