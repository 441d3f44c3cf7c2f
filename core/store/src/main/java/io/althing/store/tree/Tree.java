package io.althing.store.tree;

import java.util.Arrays;
import java.util.List;
import java.util.function.IntConsumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/// One version of a sorted map. It is immutable and thread-safe, unless it comes from
/// [TreeEditor#view]. Any method but [#size] may read pages.
public final class Tree<E extends TreeEntry> {
    /// What must be stored to open a written tree again.
    ///
    /// @param pageId the page of the root node; meaningless if the tree is empty
    /// @param size the number of entries
    public record Root(long pageId, int size) {
        public static final Root EMPTY = new Root(PageRef.DIRTY, 0);
    }

    final Pager pager;
    final EntryDecoder<E> decoder;
    final PageRef root;
    private final int size;

    private Tree(Pager pager, EntryDecoder<E> decoder, PageRef root, int size) {
        this.pager = pager;
        this.decoder = decoder;
        this.root = root;
        this.size = size;
    }

    /// Returns an empty tree whose versions stay in the heap.
    public static <E extends TreeEntry> Tree<E> inHeap(EntryDecoder<E> decoder) {
        return open(Pager.NONE, decoder, Root.EMPTY);
    }

    /// Opens a tree that was written earlier, without reading a page.
    public static <E extends TreeEntry> Tree<E> open(Pager pager, EntryDecoder<E> decoder, Root root) {
        PageRef ref = root.size == 0 ? new PageRef(LeafNode.EMPTY) : new PageRef(root.pageId);
        return new Tree<>(pager, decoder, ref, root.size);
    }

    Tree<E> withRoot(TreeNode node) {
        return new Tree<>(pager, decoder, new PageRef(node), node.count());
    }

    public int size() {
        return size;
    }

    /// Returns the entry with this key, or null if there is none. The entry refers to `key`, which
    /// must not be changed afterwards.
    public @Nullable E get(byte[] key) {
        TreeNode node = pager.node(root);
        while (node instanceof InnerNode inner) {
            node = pager.node(inner.children[inner.childOf(key)]);
        }
        int position = node.keys.search(key);
        return position >= 0 ? decoder.decode(key, ((LeafNode) node).fields.reader(position)) : null;
    }

    /// Returns the rank of a key: the number of keys in the tree that sort before it.
    public int rank(byte[] key) {
        int rank = 0;
        TreeNode node = pager.node(root);
        while (node instanceof InnerNode inner) {
            int child = inner.childOf(key);
            for (int i = 0; i < child; i++) {
                rank += inner.counts[i];
            }
            node = pager.node(inner.children[child]);
        }
        int position = node.keys.search(key);
        return rank + (position >= 0 ? position : -position - 1);
    }

    /// Iterates in ascending order from the entry that has `rank` entries below it.
    public TreeCursor<E> ascending(int rank) {
        return new TreeCursor<>(this, rank, 1);
    }

    /// Iterates in descending order from the entry that has `rank` entries below it.
    public TreeCursor<E> descending(int rank) {
        return new TreeCursor<>(this, rank, -1);
    }

    /// Returns `count` entries from the one that has `rank` entries below it. The list decodes an
    /// entry at each access. This version must not come from [TreeEditor#view].
    ///
    /// @param beforeKey receives the length of each key while the pages are read
    public List<E> slice(int rank, int count, IntConsumer beforeKey) {
        return new TreeSlice<>(this, rank, count, beforeKey);
    }

    /// Reads the whole tree, and checks its order, counts, separators and heights.
    ///
    /// @param pageIds receives the id of each page of the tree
    /// @throws IllegalStateException naming the first thing that is wrong
    public void verify(LongConsumer pageIds) {
        check(verify(root, null, null, pageIds).count() == size, "the size is wrong");
    }

    private TreeNode verify(PageRef ref, byte @Nullable [] from, byte @Nullable [] to, LongConsumer pageIds) {
        TreeNode node = pager.node(ref);
        if (ref.pageId != PageRef.DIRTY) {
            pageIds.accept(ref.pageId);
        }
        for (int i = 0; i < node.keys.size(); i++) {
            byte[] key = node.keys.get(i);
            check(i == 0 || Arrays.compareUnsigned(node.keys.get(i - 1), key) < 0, "keys are out of order");
            check(from == null || Arrays.compareUnsigned(from, key) <= 0, "a key is below its separator");
            check(to == null || Arrays.compareUnsigned(key, to) < 0, "a key is above its separator");
        }
        check(size == 0 || node.size() >= node.sizeMin(), "a node is too small");
        if (node instanceof InnerNode inner) {
            for (int i = 0; i < inner.size(); i++) {
                byte[] low = i == 0 ? from : inner.keys.get(i - 1);
                byte[] high = i + 1 < inner.size() ? inner.keys.get(i) : to;
                TreeNode child = verify(inner.children[i], low, high, pageIds);
                check(child.count() == inner.counts[i], "a count is wrong");
                check(child.height() == inner.height() - 1, "leaves differ in depth");
            }
        }
        return node;
    }

    private static void check(boolean holds, String fault) {
        if (!holds) {
            throw new IllegalStateException("the index is inconsistent: " + fault);
        }
    }
}
