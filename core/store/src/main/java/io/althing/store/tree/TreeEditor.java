package io.althing.store.tree;

import io.althing.store.data.ByteWriter;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Holds the current version of a tree, and replaces it with a new version at each change. Not
/// thread-safe.
///
/// The first change of a node copies its arrays. The editor *owns* these copies, and further
/// changes reuse them, which saves most of the copying when many commands are published together.
/// The ownership ends as soon as a reader may keep the version: see [#current] and [#write].
public final class TreeEditor<E extends TreeEntry> {
    /// A rollback undoes up to this many changes one by one. For further changes the editor keeps
    /// a version of the tree instead, so that a large command needs no memory for each change.
    private static final int UNDONE_CHANGES_MAX = 256;

    private final ByteWriter scratch = new ByteWriter(64);
    private final Pager pager;
    private final long dirtyBytesMax;

    /// The actions that undo the changes since the last [#forgetSavepoints], the oldest first.
    private final List<Runnable> undo = new ArrayList<>();

    /// Marks the arrays that this editor may reuse. Replacing the object ends their ownership.
    private Object owner = new Object();

    private Tree<E> current;
    private long dirtyBytes;

    /// Whether others may keep the current version, so that this editor owns nothing of it.
    private boolean isShared = true;

    /// Whether changes are added to [#undo]. That begins with the first savepoint.
    private boolean isRecording;

    /// Creates an editor that keeps all new nodes in the heap. Any thread may create one.
    public TreeEditor(Tree<E> start) {
        this(start, Long.MAX_VALUE);
    }

    /// Creates an editor that writes its dirty nodes whenever they exceed a limit. One command can
    /// change more nodes than fit into the heap, so this cannot wait for a checkpoint. Only the
    /// pager's writing thread may use such an editor.
    public TreeEditor(Tree<E> start, long dirtyBytesMax) {
        this.pager = start.pager;
        this.current = start;
        this.dirtyBytesMax = dirtyBytesMax;
    }

    /// Returns the current version. Later changes do not affect it, and so must copy nodes again.
    public Tree<E> current() {
        if (!isShared) {
            isShared = true;
            owner = new Object();
        }
        return current;
    }

    /// Returns the current version for immediate use on this thread. Neither the tree nor its
    /// cursors may be used after the next change.
    public Tree<E> view() {
        return current;
    }

    /// Creates a savepoint. Running the returned action rolls back all later changes, and
    /// invalidates all later savepoints. It must not be run after a checkpoint that has changes.
    public Runnable savepoint() {
        isRecording = true;
        int kept = undo.size();
        return kept > UNDONE_CHANGES_MAX ? returnToCurrent() : () -> rollBack(kept);
    }

    private Runnable returnToCurrent() {
        Tree<E> saved = current();
        return () -> {
            current = saved;
            isShared = true;
        };
    }

    private void rollBack(int kept) {
        isRecording = false;
        while (undo.size() > kept) {
            undo.removeLast().run();
        }
        isRecording = true;
    }

    /// Frees the memory for rollbacks. This invalidates all savepoints, unless nothing has changed
    /// since the last call.
    ///
    /// @return whether savepoints were invalidated
    public boolean forgetSavepoints() {
        if (undo.isEmpty()) {
            return false;
        }
        undo.clear();
        return true;
    }

    public @Nullable E get(byte[] key) {
        return current.get(key);
    }

    /// Adds the entry, or replaces the entry with the same key.
    public void put(E entry) {
        entry.writeFields(scratch.clear());
        change(entry.key(), scratch.toByteArray());
    }

    /// Removes the entry with this key, if there is one.
    public void remove(byte[] key) {
        change(key, null);
    }

    /// Removes the entries with these keys, which must be in ascending order. Keys that are
    /// adjacent in a leaf are removed together, which makes a range many times faster.
    ///
    /// @param onProgress is called after each change of a leaf
    public void removeAll(List<byte[]> keys, Runnable onProgress) {
        for (int done = 0; done < keys.size(); ) {
            int sizeBefore = current.size();
            change(keys.get(done), null, keys.subList(done + 1, keys.size()));
            done += Math.max(1, sizeBefore - current.size());
            onProgress.run();
        }
    }

    /// Estimates the heap of the nodes that were created since the last [#write].
    public long dirtyBytes() {
        return dirtyBytes;
    }

    /// Writes the dirty nodes of the current version, and returns its root.
    public Tree.Root write() {
        pager.write(current());
        dirtyBytes = 0;
        return new Tree.Root(current.root.pageId, current.size());
    }

    private void change(byte[] key, byte @Nullable [] fields) {
        change(key, fields, List.of());
    }

    private void change(byte[] key, byte @Nullable [] fields, List<byte[]> following) {
        if (isRecording && undo.size() == UNDONE_CHANGES_MAX) {
            undo.add(returnToCurrent());
        }
        TreeNode root = changed(current.root, key, fields, following);
        if (root.isTooLarge(pager.fanOut)) {
            root = split(root, key);
        } else if (root instanceof InnerNode inner && inner.size() == 1) {
            root = pager.node(inner.children[0]);
        }
        current = current.withRoot(root);
        isShared = false;
        if (dirtyBytes > dirtyBytesMax) {
            write();
        }
    }

    /// Returns a subtree with the change. The returned node may be too large or too small, which
    /// its parent corrects.
    ///
    /// @param fields the fields of the entry to put, or null to remove the entry
    /// @param following keys that are removed too, as far as they directly follow in the same leaf
    private TreeNode changed(PageRef ref, byte[] key, byte @Nullable [] fields, List<byte[]> following) {
        TreeNode before = nodeToCopy(ref);
        TreeNode after = switch (before) {
            case LeafNode leaf -> changed(leaf, key, fields, following);
            case InnerNode inner -> changed(inner, key, fields, following);
        };
        dirtyBytes += after.heapBytes() - before.heapBytes();
        return after;
    }

    private LeafNode changed(LeafNode leaf, byte[] key, byte @Nullable [] fields, List<byte[]> following) {
        int found = leaf.keys.search(key);
        int count = found < 0 ? 0 : 1 + leaf.keys.matches(found + 1, following);
        if (isRecording && undo.size() < UNDONE_CHANGES_MAX) {
            byte[] oldFields = found < 0 ? null : leaf.fields.get(found);
            // Return to the very version that readers have, not to an equal one. Otherwise the next checkpoint would
            // replace their pages, although no newer revision tells them to move on.
            undo.add(isShared || count > 1 ? returnToCurrent() : () -> change(key, oldFields));
        }
        if (fields == null) {
            return found < 0 ? leaf : leaf.without(found, found + count, owner);
        }
        return leaf.with(found, key, fields, owner);
    }

    private InnerNode changed(InnerNode parent, byte[] key, byte @Nullable [] fields, List<byte[]> following) {
        int position = parent.childOf(key);
        TreeNode child = changed(parent.children[position], key, fields, following);
        if (child.isTooLarge(pager.fanOut)) {
            return parent.splice(position, position + 1, split(child, key));
        }
        if (fields == null && child.isTooSmall(pager.fanOut)) {
            return mergeWithSibling(parent, position, child);
        }
        return parent.withChild(position, child, owner);
    }

    private TreeNode nodeToCopy(PageRef ref) {
        TreeNode node = pager.node(ref);
        if (ref.pageId != PageRef.DIRTY) {
            dirtyBytes += node.heapBytes();
        }
        return node;
    }

    /// Splits a node in the middle, or near its end if the changed key is at the end. Keys that are
    /// added in ascending order then fill their nodes to seven eighths instead of one half.
    private static InnerNode split(TreeNode node, byte[] key) {
        int found = node.keys.search(key);
        boolean isAtEnd = (found >= 0 ? found + 1 : -found - 1) == node.keys.size();
        int rightSize = isAtEnd ? Math.max(node.sizeMin(), node.size() / 8) : node.size() / 2;
        return node.split(node.size() - rightSize);
    }

    /// Merges a child that has become too small with a sibling. If the result is too large, it is
    /// split again in the middle.
    private InnerNode mergeWithSibling(InnerNode parent, int position, TreeNode child) {
        int left = Math.max(0, position - 1);
        byte[] separator = parent.keys.get(left);
        TreeNode merged = position == 0
                ? child.merge(separator, nodeToCopy(parent.children[1]))
                : nodeToCopy(parent.children[left]).merge(separator, child);
        InnerNode replacement =
                merged.isTooLarge(pager.fanOut) ? merged.split(merged.size() / 2) : InnerNode.above(merged);
        return parent.splice(left, left + 2, replacement);
    }
}
