package io.althing.store.tree;

import io.althing.store.data.ByteWriter;

/// An entry of a tree, with its key. Nodes store entries as bytes, so each read creates a new
/// object.
public abstract class TreeEntry {
    private final byte[] key;

    /// The key must not be changed afterwards.
    protected TreeEntry(byte[] key) {
        this.key = key;
    }

    /// Returns the key without a copy: the caller must not change it.
    public final byte[] key() {
        return key;
    }

    /// Writes all fields except the key, in the form that the tree's [EntryDecoder] reads.
    protected abstract void writeFields(ByteWriter out);
}
