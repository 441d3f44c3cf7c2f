package io.althing.store.engine;

/// The sorted maps that an engine consists of. One batch can change several of them atomically.
public enum Column {
    /// Maps (revision, keyspace, key) to the change of that key, including the value. New rows
    /// always sort last, so the engine has to merge files only to drop deleted rows.
    CHANGES,
    /// Maps (key, revision of a deletion) to the revision of the key's last version before the
    /// deletion. A read at a past revision starts here for keys that are no longer in the index.
    DELETIONS,
    /// Holds the pages of the index, its last checkpoint, and the lists of unused pages.
    INDEX,
    /// Everything else: applied index, revisions, leases, members, state hash.
    META
}
