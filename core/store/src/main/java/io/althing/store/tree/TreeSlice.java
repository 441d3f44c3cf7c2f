package io.althing.store.tree;

import java.util.AbstractList;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.RandomAccess;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;

/// Consecutive entries of a tree. It holds their leaves, so it needs little memory for each entry,
/// and stays readable after the pages are deleted. Thread-safe.
final class TreeSlice<E extends TreeEntry> extends AbstractList<E> implements RandomAccess {
    private final EntryDecoder<E> decoder;
    private final List<LeafNode> leaves = new ArrayList<>();
    private final int size;

    /// For each leaf, the index in this list of its first entry. It can be negative for the first.
    private final int[] starts;

    /// See [Tree#slice].
    TreeSlice(Tree<E> tree, int rank, int size, IntConsumer beforeKey) {
        this.decoder = tree.decoder;
        this.size = size;
        var found = IntStream.builder();
        var cursor = tree.ascending(rank);
        for (int index = 0; index < size && cursor.next(); index++) {
            beforeKey.accept(cursor.leaf.keys.length(cursor.position));
            if (index == 0 || cursor.position == 0) {
                leaves.add(cursor.leaf);
                found.add(index - cursor.position);
            }
        }
        this.starts = found.build().toArray();
    }

    @Override
    public int size() {
        return size;
    }

    @Override
    public E get(int index) {
        int found = Arrays.binarySearch(starts, Objects.checkIndex(index, size));
        int number = found >= 0 ? found : -found - 2;
        LeafNode leaf = leaves.get(number);
        int position = index - starts[number];
        return decoder.decode(leaf.keys.get(position), leaf.fields.reader(position));
    }
}
