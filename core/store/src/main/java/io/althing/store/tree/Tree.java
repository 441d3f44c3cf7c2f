package io.althing.store.tree;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// One version of a sorted map. Immutable, unless it was returned by [TreeEditor#current].
public final class Tree<E extends TreeEntry> {
    final TreeNode root;

    Tree(TreeNode root) {
        this.root = root;
    }

    public static <E extends TreeEntry> Tree<E> empty() {
        return new Tree<>(new LeafNode(EditToken.FROZEN));
    }

    public int size() {
        return root.count();
    }

    @SuppressWarnings("unchecked") // Only entries of type E get in.
    public @Nullable E get(byte[] key) {
        var leafNode = leafOf(root, key);
        int position = leafNode.search(key);
        return position >= 0 ? (E) leafNode.entries[position] : null;
    }

    /// Returns the rank of a key: the number of keys in the tree that sort before it.
    public int rank(byte[] key) {
        int rank = 0;
        TreeNode treeNode = root;
        while (treeNode instanceof InnerNode innerNode) {
            int child = innerNode.childOf(key);
            for (int i = 0; i < child; i++) {
                rank += innerNode.counts[i];
            }
            treeNode = innerNode.children[child];
        }
        int position = ((LeafNode) treeNode).search(key);
        return rank + (position >= 0 ? position : -position - 1);
    }

    /// Iterates in ascending order from the entry that has `rank` entries below it.
    public TreeCursor<E> ascending(int rank) {
        return new TreeCursor<>(root, rank, 1);
    }

    /// Iterates in descending order from the entry that has `rank` entries below it.
    public TreeCursor<E> descending(int rank) {
        return new TreeCursor<>(root, rank, -1);
    }

    static LeafNode leafOf(TreeNode root, byte[] key) {
        TreeNode treeNode = root;
        while (treeNode instanceof InnerNode innerNode) {
            treeNode = innerNode.children[innerNode.childOf(key)];
        }
        return (LeafNode) treeNode;
    }

    /// Checks order, counts, separators and equal depth of the whole tree.
    ///
    /// @throws IllegalStateException naming the first thing that is wrong
    public void verify() {
        if (root instanceof InnerNode innerNode && innerNode.size < 2) {
            throw new IllegalStateException("an inner root must have two children");
        }
        verify(root, null, null);
    }

    private static int verify(TreeNode treeNode, byte @Nullable [] from, byte @Nullable [] to) {
        if (treeNode instanceof LeafNode leafNode) {
            for (int i = 0; i < leafNode.size; i++) {
                byte[] key = leafNode.entries[i].key;
                check(i == 0 || Arrays.compareUnsigned(leafNode.entries[i - 1].key, key) < 0, "keys out of order");
                check(from == null || Arrays.compareUnsigned(from, key) <= 0, "key below its separator");
                check(to == null || Arrays.compareUnsigned(key, to) < 0, "key above its separator");
            }
            return 1;
        }
        var innerNode = (InnerNode) treeNode;
        int depth = 0;
        for (int i = 0; i < innerNode.size; i++) {
            check(innerNode.children[i].size > 0, "empty child");
            check(innerNode.counts[i] == innerNode.children[i].count(), "wrong count");
            byte[] low = i == 0 ? from : innerNode.lowKeys[i];
            byte[] high = i + 1 < innerNode.size ? innerNode.lowKeys[i + 1] : to;
            int below = verify(innerNode.children[i], low, high);
            check(i == 0 || below == depth, "children of different depth");
            depth = below;
        }
        return depth + 1;
    }

    private static void check(boolean holds, String message) {
        if (!holds) {
            throw new IllegalStateException(message);
        }
    }
}
