package io.althing.store.tree;

import org.jspecify.annotations.Nullable;

/// The link from a parent to a node that is in the heap, in a page, or in both. All versions of the
/// parent share the link, so evicting the node frees it for all of them.
final class PageRef {
    /// The page id of a node that has not been written.
    static final long DIRTY = 0;

    /// The node, or null while it is not cached.
    volatile @Nullable TreeNode node;

    /// Set once by the thread that writes pages, before the node can be evicted.
    long pageId;

    /// Whether the node was used since the cache last considered evicting it. Threads set this
    /// without synchronization, because a lost update only evicts a node early.
    boolean isUsed;

    PageRef(TreeNode dirty) {
        this.node = dirty;
    }

    PageRef(long pageId) {
        this.pageId = pageId;
    }
}
