package io.althing.store.tree;

import java.util.Arrays;
import java.util.BitSet;
import java.util.Collection;
import java.util.stream.LongStream;

/// Finds the pages that a new checkpoint no longer needs, by comparing its trees with those of the
/// previous checkpoint. Editors therefore keep no lists of replaced pages, and a rollback needs no
/// care. The comparison skips shared subtrees, so its cost depends on the changes only.
public final class TreeDifference {
    private final Pager pager;
    private final long firstNewId;

    /// The pages since `firstNewId` that the new trees contain, as offsets from that id.
    private final BitSet usedNew = new BitSet();

    /// The roots of the subtrees that the new trees share with the old ones.
    private final LongStream.Builder shared = LongStream.builder();

    private final LongStream.Builder unused = LongStream.builder();

    private TreeDifference(Pager pager, long firstNewId) {
        this.pager = pager;
        this.firstNewId = firstNewId;
    }

    /// Returns the sorted ids of the pages that the new trees do not contain, among those of the
    /// old trees and those that were written since. All given trees must be written.
    ///
    /// @param firstNewId the pager's next page id after the old trees were written
    public static long[] unusedPages(
            Pager pager, Collection<Tree<?>> oldTrees, Collection<Tree<?>> newTrees, long firstNewId) {
        var difference = new TreeDifference(pager, firstNewId);
        for (Tree<?> tree : newTrees) {
            if (tree.size() > 0) {
                difference.visitNew(tree.root, true);
            }
        }
        long[] sharedIds = difference.shared.build().sorted().toArray();
        for (Tree<?> tree : oldTrees) {
            if (tree.size() > 0) {
                difference.visitOld(tree.root, true, sharedIds);
            }
        }
        LongStream.range(firstNewId, pager.nextPageId())
                .filter(id -> !difference.usedNew.get((int) (id - firstNewId)))
                .forEach(difference.unused);
        return difference.unused.build().sorted().toArray();
    }

    private void visitNew(PageRef ref, boolean mayBeInner) {
        if (ref.pageId < firstNewId) {
            shared.add(ref.pageId);
            return;
        }
        usedNew.set(Math.toIntExact(ref.pageId - firstNewId));
        if (mayBeInner && pager.node(ref) instanceof InnerNode inner) {
            for (PageRef child : inner.children) {
                visitNew(child, inner.height() > 1);
            }
        }
    }

    private void visitOld(PageRef ref, boolean mayBeInner, long[] sharedIds) {
        if (Arrays.binarySearch(sharedIds, ref.pageId) >= 0) {
            return;
        }
        unused.add(ref.pageId);
        if (mayBeInner && pager.node(ref) instanceof InnerNode inner) {
            for (PageRef child : inner.children) {
                visitOld(child, inner.height() > 1, sharedIds);
            }
        }
        pager.cache.release(ref);
    }
}
