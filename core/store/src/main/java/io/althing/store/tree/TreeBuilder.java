package io.althing.store.tree;

import java.util.ArrayList;
import java.util.List;

/// Builds a tree from entries that are added in ascending key order. This is much faster than
/// separate puts, and fills the nodes better.
public final class TreeBuilder<E extends TreeEntry> {
    /// The number of entries per node. Some slots stay free, so the first insertions do not split
    /// every node.
    private static final int FILL = TreeNode.CAPACITY - 8;

    private final List<TreeNode> leaves = new ArrayList<>();
    private LeafNode last = new LeafNode(EditToken.FROZEN);

    public void add(E entry) {
        if (last.size == FILL) {
            leaves.add(last);
            last = new LeafNode(EditToken.FROZEN);
        }
        last.insert(last.size, entry);
    }

    public Tree<E> build() {
        if (last.size > 0 || leaves.isEmpty()) {
            leaves.add(last);
        }
        List<TreeNode> level = leaves;
        while (level.size() > 1) {
            level = levelAbove(level);
        }
        return new Tree<>(level.getFirst());
    }

    private static List<TreeNode> levelAbove(List<TreeNode> level) {
        var above = new ArrayList<TreeNode>();
        var innerNode = new InnerNode(EditToken.FROZEN);
        for (TreeNode child : level) {
            if (innerNode.size == FILL) {
                above.add(innerNode);
                innerNode = new InnerNode(EditToken.FROZEN);
            }
            innerNode.insertChild(innerNode.size, child, child.lowKey());
        }
        above.add(innerNode);
        return above;
    }
}
