package io.althing.store.tree;

import io.althing.store.data.ByteReader;
import io.althing.store.data.ByteWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.LongAdder;

/// Moves the nodes of several trees between the heap and a [PageStorage]. Any thread may read
/// through a pager, but only one thread may write. Pages get ascending ids and are never changed.
public final class Pager {
    public static final long FIRST_PAGE_ID = PageRef.DIRTY + 1;

    /// The usual limit for the entries or children of a node. A million keys then need four levels.
    public static final int FAN_OUT = 64;

    /// The pager of trees that stay in the heap. They are never written.
    static final Pager NONE = new Pager(new NoStorage(), FIRST_PAGE_ID, 0, FAN_OUT);

    private static final int WRITE_BYTES = 1 << 20;

    final int fanOut;
    final PageCache cache;
    private final PageStorage storage;
    private final LongAdder reads = new LongAdder();
    private long nextPageId;

    /// Creates a pager.
    ///
    /// @param nextPageId an id above those of all pages that are in use
    /// @param cacheBytes the limit for the heap that written nodes take
    /// @param fanOut the limit for the entries or children of a node; at least 4
    public Pager(PageStorage storage, long nextPageId, long cacheBytes, int fanOut) {
        this.storage = storage;
        this.nextPageId = nextPageId;
        this.cache = new PageCache(cacheBytes);
        this.fanOut = fanOut;
    }

    /// Returns the linked node, and reads its page if the node is not cached.
    TreeNode node(PageRef ref) {
        TreeNode node = ref.node;
        if (node == null) {
            node = TreeNode.read(new ByteReader(storage.read(ref.pageId)));
            reads.increment();
            cache.addRead(ref, node);
        } else if (!ref.isUsed) {
            ref.isUsed = true;
        }
        return node;
    }

    /// Writes the dirty nodes of a tree, which allows their eviction. An empty tree has no page.
    void write(Tree<?> tree) {
        if (tree.size() > 0) {
            var batch = new PageBatch();
            batch.addSubtree(tree.root);
            batch.flush();
        }
    }

    public long nextPageId() {
        return nextPageId;
    }

    /// Returns the heap that cached nodes take. Dirty nodes are not included. Thread-safe.
    public long cachedBytes() {
        return cache.usedBytes();
    }

    /// Evicts all written nodes. Thread-safe.
    public void emptyCache() {
        cache.clear();
    }

    /// Returns how many pages were read from the storage. Thread-safe.
    public long pageReads() {
        return reads.sum();
    }

    /// Collects encoded nodes, and writes them together.
    private final class PageBatch {
        private final List<PageRef> refs = new ArrayList<>();
        private final List<byte[]> pages = new ArrayList<>();
        private final ByteWriter scratch = new ByteWriter(4 << 10);
        private int bytes;

        /// Adds the children before their parent, because the parent's page contains their ids.
        void addSubtree(PageRef ref) {
            if (ref.pageId != PageRef.DIRTY) {
                return;
            }
            TreeNode node = Objects.requireNonNull(ref.node);
            if (node instanceof InnerNode inner) {
                for (PageRef child : inner.children) {
                    addSubtree(child);
                }
            }
            node.write(scratch.clear());
            ref.pageId = nextPageId++;
            refs.add(ref);
            pages.add(scratch.toByteArray());
            bytes += scratch.size();
            if (bytes >= WRITE_BYTES) {
                flush();
            }
        }

        void flush() {
            if (refs.isEmpty()) {
                return;
            }
            storage.write(refs.getFirst().pageId, pages);
            // Only now may the nodes be evicted, because a reader would otherwise miss their pages.
            refs.forEach(ref -> cache.add(ref, Objects.requireNonNull(ref.node)));
            refs.clear();
            pages.clear();
            bytes = 0;
        }
    }

    private static final class NoStorage implements PageStorage {
        @Override
        public byte[] read(long pageId) {
            throw new IllegalStateException("a tree in the heap has no pages");
        }

        @Override
        public void write(long firstPageId, List<byte[]> pages) {
            throw new IllegalStateException("a tree in the heap has no pages");
        }
    }
}
