package io.althing.store.tree;

import io.althing.store.data.ByteReader;
import io.althing.store.data.ByteWriter;
import java.util.Arrays;

/// A node that holds entries: their keys and, at the same positions, their other fields.
final class LeafNode extends TreeNode {
    static final LeafNode EMPTY = new LeafNode(PackedBytes.EMPTY, PackedBytes.EMPTY);

    final PackedBytes fields;

    private LeafNode(PackedBytes keys, PackedBytes fields) {
        super(keys);
        this.fields = fields;
    }

    /// Returns a leaf in which the entry is added, or replaces the entry with the same key.
    ///
    /// @param found the result of searching the key in this leaf
    /// @param editor see [PackedBytes#splice]
    LeafNode with(int found, byte[] key, byte[] entryFields, Object editor) {
        if (found >= 0) {
            return new LeafNode(keys, fields.splice(found, found + 1, PackedBytes.of(entryFields), editor));
        }
        int position = -found - 1;
        return new LeafNode(
                keys.splice(position, position, PackedBytes.of(key), editor),
                fields.splice(position, position, PackedBytes.of(entryFields), editor));
    }

    /// Returns a leaf without the entries from `from` (inclusive) to `to` (exclusive).
    ///
    /// @param editor see [PackedBytes#splice]
    LeafNode without(int from, int to, Object editor) {
        return new LeafNode(
                keys.splice(from, to, PackedBytes.EMPTY, editor), fields.splice(from, to, PackedBytes.EMPTY, editor));
    }

    @Override
    int size() {
        return keys.size();
    }

    @Override
    int sizeMin() {
        return 1;
    }

    @Override
    int count() {
        return keys.size();
    }

    @Override
    int height() {
        return 0;
    }

    @Override
    int dataBytes() {
        return keys.dataBytes() + fields.dataBytes();
    }

    @Override
    int heapBytes() {
        return keys.heapBytes() + fields.heapBytes();
    }

    @Override
    InnerNode split(int position) {
        // The separator is the shortest prefix of the right part's first key that is above the left part.
        byte[] first = keys.get(position);
        byte[] separator = Arrays.copyOf(first, Arrays.mismatch(keys.get(position - 1), first) + 1);
        return InnerNode.above(slice(0, position), separator, slice(position, size()));
    }

    private LeafNode slice(int from, int to) {
        return new LeafNode(keys.slice(from, to), fields.slice(from, to));
    }

    @Override
    TreeNode merge(byte[] separator, TreeNode right) {
        return new LeafNode(keys.append(right.keys), fields.append(((LeafNode) right).fields));
    }

    @Override
    void write(ByteWriter out) {
        out.writeByte(height());
        keys.write(out);
        fields.write(out);
    }

    static LeafNode readLeaf(ByteReader in) {
        return new LeafNode(PackedBytes.read(in), PackedBytes.read(in));
    }
}
