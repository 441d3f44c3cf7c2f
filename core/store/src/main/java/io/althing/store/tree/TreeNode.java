package io.althing.store.tree;

import org.jspecify.annotations.Nullable;

/// A node of the B+tree. Only the edit that created a node may change it in place; later edits copy
/// it. See [EditToken].
abstract sealed class TreeNode permits LeafNode, InnerNode {
    /// The maximum number of entries or children in a node. It is large, so that a million keys
    /// need only four levels, and the overhead per key is small.
    static final int CAPACITY = 64;

    /// A node that becomes smaller than this is merged with a sibling or filled from it.
    static final int LOW = 16;

    /// Two siblings are merged only up to this size, so that the next insertion does not split them
    /// again.
    static final int JOINED_MAX = 48;

    final EditToken editToken;
    int size;

    /// The search aid for this node's keys. It is null after the keys have changed, and is rebuilt
    /// by the next search.
    private @Nullable KeyPrefixes keyPrefixes;

    TreeNode(EditToken editToken) {
        this.editToken = editToken;
    }

    /// Returns the number of keys that a search compares.
    abstract int keyCount();

    /// Returns the search key at this position. The keys are in ascending order.
    abstract byte[] key(int position);

    /// Returns the position of the key or, if it is missing, `-(insertion point) - 1`.
    final int search(byte[] key) {
        KeyPrefixes known = keyPrefixes;
        if (known == null) {
            known = KeyPrefixes.of(this);
            keyPrefixes = known;
        }
        return known.search(this, key);
    }

    /// Updates the search aid. Must be called after a key was inserted at this position.
    final void keyInserted(int position) {
        keyPrefixes = keyPrefixes == null ? null : keyPrefixes.inserted(this, position);
    }

    /// Discards the search aid. Must be called after any change of the keys other than a single
    /// insertion.
    final void keysMoved() {
        keyPrefixes = null;
    }

    final void sameKeysAs(TreeNode other) {
        keyPrefixes = other.keyPrefixes;
    }

    /// Returns the number of entries in the subtree.
    abstract int count();

    /// Returns a lower bound for the keys in this subtree, which is above all keys of the previous
    /// subtree.
    abstract byte[] lowKey();

    /// Returns this node if it was created with the given token, and otherwise a copy that has this
    /// token.
    abstract TreeNode editable(EditToken editToken);

    /// Moves everything from position `from` on into a new node of this kind.
    abstract TreeNode splitOff(int from, EditToken editToken);

    /// Appends the content of `right`; `lowKey` is its lower bound.
    abstract void append(TreeNode right, byte[] lowKey);
}
