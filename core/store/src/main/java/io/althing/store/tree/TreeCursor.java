package io.althing.store.tree;

import org.jspecify.annotations.Nullable;

/// Iterates over one version of a tree. It finds each leaf by rank from the root, which is simpler
/// than a stack of positions and works in both directions. Not thread-safe.
public final class TreeCursor<E extends TreeEntry> {
    private final Tree<E> tree;
    private final int step;
    private int rank;
    LeafNode leaf = LeafNode.EMPTY;
    int position = -1;
    private @Nullable E decoded;

    TreeCursor(Tree<E> tree, int rank, int step) {
        this.tree = tree;
        this.step = step;
        this.rank = rank - step;
    }

    /// Moves to the next entry, and returns false if there is none.
    public boolean next() {
        if (rank + step < 0 || rank + step >= tree.size()) {
            return false;
        }
        rank += step;
        position += step;
        decoded = null;
        if (position < 0 || position >= leaf.size()) {
            descend();
        }
        return true;
    }

    public E entry() {
        if (decoded == null) {
            decoded = tree.decoder.decode(leaf.keys.get(position), leaf.fields.reader(position));
        }
        return decoded;
    }

    private void descend() {
        TreeNode node = tree.pager.node(tree.root);
        int left = rank;
        while (node instanceof InnerNode inner) {
            int child = 0;
            while (left >= inner.counts[child]) {
                left -= inner.counts[child++];
            }
            node = tree.pager.node(inner.children[child]);
        }
        leaf = (LeafNode) node;
        position = left;
    }
}
