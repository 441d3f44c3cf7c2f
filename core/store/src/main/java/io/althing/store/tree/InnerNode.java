package io.althing.store.tree;

import java.util.Arrays;

final class InnerNode extends TreeNode {
    final TreeNode[] children;

    /// `lowKeys[i]` is the lower bound of the keys in child `i`, and separates that child from the
    /// previous one. `lowKeys[0]` is the lower bound of the whole node.
    final byte[][] lowKeys;

    /// The number of entries in each child, so that counting does not read the children.
    final int[] counts;

    @SuppressWarnings("NullAway") // Slots from `size` on are null and never read.
    InnerNode(EditToken editToken) {
        super(editToken);
        this.children = new TreeNode[CAPACITY];
        this.lowKeys = new byte[CAPACITY][];
        this.counts = new int[CAPACITY];
    }

    /// Returns one less than the number of children: a search ignores the first lower bound,
    /// because every key below the second child belongs to the first child.
    @Override
    int keyCount() {
        return Math.max(0, size - 1);
    }

    @Override
    byte[] key(int position) {
        return lowKeys[position + 1];
    }

    @Override
    int count() {
        int sum = 0;
        for (int i = 0; i < size; i++) {
            sum += counts[i];
        }
        return sum;
    }

    @Override
    byte[] lowKey() {
        return lowKeys[0];
    }

    @Override
    InnerNode editable(EditToken editor) {
        if (editToken == editor) {
            return this;
        }
        var copy = new InnerNode(editor);
        System.arraycopy(children, 0, copy.children, 0, size);
        System.arraycopy(lowKeys, 0, copy.lowKeys, 0, size);
        System.arraycopy(counts, 0, copy.counts, 0, size);
        copy.size = size;
        copy.sameKeysAs(this);
        return copy;
    }

    /// Returns the only child that can contain the key.
    int childOf(byte[] key) {
        int found = search(key);
        return found >= 0 ? found + 1 : -found - 1;
    }

    void insertChild(int position, TreeNode child, byte[] lowKey) {
        System.arraycopy(children, position, children, position + 1, size - position);
        System.arraycopy(lowKeys, position, lowKeys, position + 1, size - position);
        System.arraycopy(counts, position, counts, position + 1, size - position);
        children[position] = child;
        lowKeys[position] = lowKey;
        counts[position] = child.count();
        size++;
        if (position == 0) {
            keysMoved();
        } else {
            keyInserted(position - 1);
        }
    }

    void replaceChild(int position, TreeNode child) {
        children[position] = child;
        lowKeys[position] = child.lowKey();
        counts[position] = child.count();
        keysMoved();
    }

    @SuppressWarnings("NullAway") // Clears the slots that fall out of use.
    void removeChild(int position) {
        System.arraycopy(children, position + 1, children, position, size - position - 1);
        System.arraycopy(lowKeys, position + 1, lowKeys, position, size - position - 1);
        System.arraycopy(counts, position + 1, counts, position, size - position - 1);
        size--;
        children[size] = null;
        lowKeys[size] = null;
        keysMoved();
    }

    @Override
    @SuppressWarnings("NullAway") // Clears the slots that fall out of use.
    InnerNode splitOff(int from, EditToken editor) {
        var right = new InnerNode(editor);
        right.size = size - from;
        System.arraycopy(children, from, right.children, 0, right.size);
        System.arraycopy(lowKeys, from, right.lowKeys, 0, right.size);
        System.arraycopy(counts, from, right.counts, 0, right.size);
        Arrays.fill(children, from, size, null);
        Arrays.fill(lowKeys, from, size, null);
        size = from;
        keysMoved();
        return right;
    }

    @Override
    void append(TreeNode right, byte[] lowKey) {
        var innerNode = (InnerNode) right;
        System.arraycopy(innerNode.children, 0, children, size, innerNode.size);
        System.arraycopy(innerNode.lowKeys, 0, lowKeys, size, innerNode.size);
        System.arraycopy(innerNode.counts, 0, counts, size, innerNode.size);
        lowKeys[size] = lowKey;
        size += innerNode.size;
        keysMoved();
    }
}
