package io.althing.platform.state;

import java.util.Iterator;
import java.util.NoSuchElementException;
import org.jspecify.annotations.Nullable;

/// Merges two sequences of rows that are each sorted by key.
final class MergedRows<K, V> implements Iterator<Row<K, V>> {
    private final Iterator<Row<K, V>> left;
    private final Iterator<Row<K, V>> right;
    private @Nullable Row<K, V> nextLeft;
    private @Nullable Row<K, V> nextRight;

    MergedRows(Iterator<Row<K, V>> left, Iterator<Row<K, V>> right) {
        this.left = left;
        this.right = right;
    }

    @Override
    public boolean hasNext() {
        return nextLeft != null || nextRight != null || left.hasNext() || right.hasNext();
    }

    @Override
    public Row<K, V> next() {
        Row<K, V> one = nextLeft == null && left.hasNext() ? left.next() : nextLeft;
        Row<K, V> other = nextRight == null && right.hasNext() ? right.next() : nextRight;
        if (one != null
                && (other == null || one.pair().key().compareTo(other.pair().key()) <= 0)) {
            nextLeft = null;
            nextRight = other;
            return one;
        }
        if (other == null) {
            throw new NoSuchElementException();
        }
        nextLeft = one;
        nextRight = null;
        return other;
    }
}
