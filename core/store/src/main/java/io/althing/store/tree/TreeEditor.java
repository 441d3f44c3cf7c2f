package io.althing.store.tree;

import org.jspecify.annotations.Nullable;

/// Changes a tree and publishes new versions of it. Not thread-safe.
///
/// Nodes that were created since the last [#publish] are changed in place. Older nodes are shared
/// with readers, and are copied when they are first changed. So between two publications each node
/// is copied at most once, however often it changes.
public final class TreeEditor<E extends TreeEntry> {
    private EditToken editToken = new EditToken();
    private TreeNode root;

    public TreeEditor(Tree<E> start) {
        this.root = start.root;
    }

    /// Returns the current content; valid only until the next change.
    public Tree<E> current() {
        return new Tree<>(root);
    }

    /// Returns the current content as an immutable version.
    public Tree<E> publish() {
        editToken = new EditToken();
        return new Tree<>(root);
    }

    /// Restores a version that [#publish] returned earlier, and discards all later changes.
    public void restore(Tree<E> earlier) {
        editToken = new EditToken();
        root = earlier.root;
    }

    @SuppressWarnings("unchecked") // Only entries of type E get in.
    public @Nullable E get(byte[] key) {
        var leafNode = Tree.leafOf(root, key);
        int position = leafNode.search(key);
        return position >= 0 ? (E) leafNode.entries[position] : null;
    }

    /// The position of a key in the tree, whether or not the key exists. With it, reading an entry
    /// and then replacing it needs only one search.
    ///
    /// @param <E> the type of the tree's entries
    public static final class Place<E extends TreeEntry> {
        private final TreeEditor<E> editor;
        private final LeafNode leafNode;
        private final int position;

        private Place(TreeEditor<E> editor, LeafNode leafNode, int position) {
            this.editor = editor;
            this.leafNode = leafNode;
            this.position = position;
        }

        /// Returns the entry at this position, or null if the key does not exist.
        @SuppressWarnings("unchecked") // Only entries of type E get in.
        public @Nullable E entry() {
            return position >= 0 ? (E) leafNode.entries[position] : null;
        }

        /// Stores an entry, which must have the key that was searched for. The tree must not have
        /// changed since the search.
        public void put(E entry) {
            if (position >= 0) {
                leafNode.entries[position] = entry;
            } else {
                editor.put(entry);
            }
        }
    }

    /// Finds the position of a key that is about to be written.
    public Place<E> place(byte[] key) {
        root = root.editable(editToken);
        TreeNode treeNode = root;
        while (treeNode instanceof InnerNode innerNode) {
            int child = innerNode.childOf(key);
            treeNode = innerNode.children[child].editable(editToken);
            innerNode.children[child] = treeNode;
        }
        var leafNode = (LeafNode) treeNode;
        return new Place<>(this, leafNode, leafNode.search(key));
    }

    /// Adds the entry or replaces the one with the same key.
    public void put(E entry) {
        root = root.editable(editToken);
        TreeNode right = put(root, entry);
        if (right != null) {
            var top = new InnerNode(editToken);
            top.insertChild(0, root, root.lowKey());
            top.insertChild(1, right, right.lowKey());
            root = top;
        }
    }

    /// Puts an entry into a subtree. Returns the new right sibling if the node had to be split, and
    /// otherwise null.
    private @Nullable TreeNode put(TreeNode treeNode, E entry) {
        if (treeNode instanceof LeafNode leafNode) {
            return putInLeaf(leafNode, entry);
        }
        var innerNode = (InnerNode) treeNode;
        int position = innerNode.childOf(entry.key);
        TreeNode child = innerNode.children[position].editable(editToken);
        innerNode.children[position] = child;
        TreeNode right = put(child, entry);
        innerNode.counts[position] = child.count();
        return right == null ? null : insertChild(innerNode, position + 1, right);
    }

    private @Nullable TreeNode putInLeaf(LeafNode leafNode, E entry) {
        int found = leafNode.search(entry.key);
        if (found >= 0) {
            leafNode.entries[found] = entry;
            return null;
        }
        int position = -found - 1;
        if (leafNode.size < TreeNode.CAPACITY) {
            leafNode.insert(position, entry);
            return null;
        }
        var right = leafNode.splitOff(splitPoint(position), editToken);
        if (position <= leafNode.size && leafNode.size < TreeNode.CAPACITY) {
            leafNode.insert(position, entry);
        } else {
            right.insert(position - leafNode.size, entry);
        }
        return right;
    }

    private @Nullable TreeNode insertChild(InnerNode innerNode, int position, TreeNode child) {
        if (innerNode.size < TreeNode.CAPACITY) {
            innerNode.insertChild(position, child, child.lowKey());
            return null;
        }
        var right = innerNode.splitOff(splitPoint(position), editToken);
        if (position <= innerNode.size && innerNode.size < TreeNode.CAPACITY) {
            innerNode.insertChild(position, child, child.lowKey());
        } else {
            right.insertChild(position - innerNode.size, child, child.lowKey());
        }
        return right;
    }

    /// Returns where to split a full node: normally in the middle. If the new entry goes at the
    /// very end, the node stays full, so that keys inserted in ascending order fill their leaves.
    private static int splitPoint(int position) {
        return position == TreeNode.CAPACITY ? TreeNode.CAPACITY : TreeNode.CAPACITY / 2;
    }

    /// Removes the entry with this key, if there is one, and returns it.
    public @Nullable E remove(byte[] key) {
        E found = get(key);
        if (found == null) {
            return null;
        }
        root = root.editable(editToken);
        remove(root, key);
        while (root instanceof InnerNode innerNode && innerNode.size <= 1) {
            root = innerNode.size == 1 ? innerNode.children[0] : new LeafNode(editToken);
        }
        return found;
    }

    private void remove(TreeNode treeNode, byte[] key) {
        if (treeNode instanceof LeafNode leafNode) {
            leafNode.remove(leafNode.search(key));
            return;
        }
        var innerNode = (InnerNode) treeNode;
        int position = innerNode.childOf(key);
        TreeNode child = innerNode.children[position].editable(editToken);
        innerNode.children[position] = child;
        remove(child, key);
        innerNode.counts[position]--;
        if (child.size == 0) {
            innerNode.removeChild(position);
        } else if (child.size < TreeNode.LOW && innerNode.size > 1) {
            rebalance(innerNode, position == 0 ? 0 : position - 1);
        }
    }

    /// Merges two adjacent nodes, or balances them if they do not fit into one.
    private void rebalance(InnerNode innerNode, int position) {
        TreeNode left = innerNode.children[position].editable(editToken);
        TreeNode right = innerNode.children[position + 1];
        byte[] rightLow = innerNode.lowKeys[position + 1];
        int together = left.size + right.size;
        innerNode.children[position] = left;
        if (together <= TreeNode.JOINED_MAX) {
            left.append(right, rightLow);
            innerNode.removeChild(position + 1);
        } else {
            redistribute(innerNode, position, left, right.editable(editToken), rightLow, together / 2);
        }
        innerNode.counts[position] = left.count();
    }

    private void redistribute(
            InnerNode innerNode, int position, TreeNode left, TreeNode right, byte[] rightLow, int leftSize) {
        TreeNode moved;
        if (left.size > leftSize) {
            moved = left.splitOff(leftSize, editToken);
            moved.append(right, rightLow);
        } else {
            moved = right.splitOff(leftSize - left.size, editToken);
            left.append(right, rightLow);
        }
        innerNode.replaceChild(position + 1, moved);
    }
}
