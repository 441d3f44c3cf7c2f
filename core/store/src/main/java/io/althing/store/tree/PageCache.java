package io.althing.store.tree;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.ArrayDeque;

/// Caches the nodes of the index's B+trees that also exist as pages on the disk, and limits the
/// heap that they take. It uses the CLOCK algorithm: the oldest node is evicted, unless it was used
/// since it was last examined. Thread-safe. A cache hit does not call this class and takes no lock,
/// because it only follows a [PageRef].
final class PageCache {
    private final long limitBytes;

    @GuardedBy("this")
    private final ArrayDeque<PageRef> queue = new ArrayDeque<>();

    @GuardedBy("this")
    private long usedBytes;

    /// The number of cached nodes. The queue is longer while it has links whose nodes were
    /// released.
    @GuardedBy("this")
    private int nodes;

    PageCache(long limitBytes) {
        this.limitBytes = limitBytes;
    }

    /// Caches a node that was read from its page, unless another thread was faster.
    synchronized void addRead(PageRef ref, TreeNode node) {
        if (ref.node == null) {
            ref.node = node;
            add(ref, node);
        }
    }

    /// Starts to count a node that is already linked, and allows its eviction.
    synchronized void add(PageRef ref, TreeNode node) {
        queue.addLast(ref);
        nodes++;
        usedBytes += node.heapBytes();
        // The number of second chances is limited, because readers may mark nodes as fast as this loop clears them.
        for (int chances = queue.size(); usedBytes > limitBytes; chances--) {
            PageRef oldest = queue.removeFirst();
            if (oldest.isUsed && chances > 0 && oldest.node != null) {
                oldest.isUsed = false;
                queue.addLast(oldest);
            } else {
                evict(oldest);
            }
        }
    }

    synchronized void clear() {
        queue.forEach(this::evict);
        queue.clear();
    }

    /// Evicts a node early, because the current trees no longer contain it.
    synchronized void release(PageRef ref) {
        evict(ref);
        if (queue.size() > 2 * nodes) {
            queue.removeIf(each -> each.node == null);
        }
    }

    @GuardedBy("this")
    private void evict(PageRef ref) {
        TreeNode node = ref.node;
        if (node != null) {
            ref.node = null;
            nodes--;
            usedBytes -= node.heapBytes();
        }
    }

    synchronized long usedBytes() {
        return usedBytes;
    }
}
