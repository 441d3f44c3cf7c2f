package io.althing.format.bolt;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/// Iterates over the keys of one bucket in ascending order. The cursor starts before the first key,
/// so call [#next] first. It keeps one page of each level of the tree in memory. Not thread-safe.
public final class BoltCursor {
    /// The maximum depth of a tree. No valid tree that fits on a disk is this deep.
    private static final int DEPTH_MAX = 32;

    private static final class Position {
        final TreePage treePage;
        int at = -1;

        Position(TreePage treePage) {
            this.treePage = treePage;
        }
    }

    private final BoltFile file;
    private final BitSet visited;
    private final Deque<Position> path = new ArrayDeque<>();
    private byte @Nullable [] key;

    BoltCursor(BoltFile file, BitSet visited, TreePage root) {
        this.file = file;
        this.visited = visited;
        path.push(new Position(root));
    }

    /// Moves to the next key. Returns false if there are no more keys.
    public boolean next() throws IOException {
        while (!path.isEmpty()) {
            var position = path.element();
            position.at++;
            if (position.at == position.treePage.count()) {
                path.pop();
            } else if (position.treePage.isLeaf()) {
                setKey(position.treePage.key(position.at));
                return true;
            } else {
                descend(position.treePage.child(position.at));
            }
        }
        return false;
    }

    private void descend(long child) throws IOException {
        if (path.size() == DEPTH_MAX) {
            throw file.damaged("a tree of more than " + DEPTH_MAX + " levels");
        }
        path.push(new Position(file.page(child, visited)));
    }

    private void setKey(byte[] next) throws BoltException {
        if (key != null && Arrays.compareUnsigned(key, next) >= 0) {
            throw file.damaged("keys out of order");
        }
        key = next;
    }

    public byte[] key() {
        if (key == null) {
            throw new IllegalStateException("next() must be called first");
        }
        return key;
    }

    public byte[] value() {
        var position = path.element();
        return position.treePage.value(position.at);
    }

    public boolean isBucket() {
        var position = path.element();
        return position.treePage.isBucket(position.at);
    }

    /// Returns the nested bucket at the current key.
    ///
    /// @throws IllegalStateException if the current key has a value rather than a bucket
    public BoltBucket bucket() throws BoltException {
        if (!isBucket()) {
            throw new IllegalStateException("the current key has a value, not a bucket");
        }
        return BoltBucket.of(file, value());
    }
}
