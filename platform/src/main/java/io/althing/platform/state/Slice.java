package io.althing.platform.state;

import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.data.KeyValue;
import io.althing.store.module.KeyspaceView;
import io.althing.store.module.Workspace;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/// The rows of a [Table] in one range of keys. Immutable.
///
/// The methods that narrow a slice take the first parts of a key, counted from its beginning as for
/// [Table#where]. A whole key is such a part, too.
///
/// @param range for watches
public record Slice<K, V>(Table<K, V> table, KeyRange range) {
    /// Leaves out the rows before those with these parts.
    public Slice<K, V> from(Object... parts) {
        return beginAt(table.prefix(parts));
    }

    /// Leaves out the rows up to and with these parts.
    public Slice<K, V> after(Object... parts) {
        return beyond(table.where(parts));
    }

    /// Leaves out the rows up to the end of another slice.
    public Slice<K, V> beyond(Slice<K, V> other) {
        Bytes next = other.range.to();
        return next == null ? endAt(range.from()) : beginAt(next);
    }

    /// Leaves out the rows from those with these parts on.
    public Slice<K, V> before(Object... parts) {
        return endAt(table.prefix(parts));
    }

    /// Leaves out the rows after those with these parts.
    public Slice<K, V> through(Object... parts) {
        Bytes next = KeyRange.prefix(table.prefix(parts)).to();
        return next == null ? this : endAt(next);
    }

    /// Leaves out the rows of earlier pages.
    ///
    /// @param token from [Page#token]; empty for the first page
    /// @throws IllegalArgumentException if it is not a token of this table
    public Slice<K, V> afterToken(KeyspaceView keys, String token) {
        try {
            return token.isEmpty() ? this : after(table.keyOf(PageTokens.keyOf(token, keys.secret())));
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    "the page token is not from this list: send the one of the last page, or none", e);
        }
    }

    private Slice<K, V> beginAt(Bytes from) {
        return from.compareTo(range.from()) <= 0 ? this : new Slice<>(table, new KeyRange(from, range.to()));
    }

    private Slice<K, V> endAt(Bytes to) {
        boolean isWider = range.to() != null && to.compareTo(range.to()) >= 0;
        return isWider ? this : new Slice<>(table, new KeyRange(range.from(), to));
    }

    /// Costs little, however many rows there are.
    public int count(KeyspaceView keys) {
        return range.isEmpty() ? 0 : keys.count(range);
    }

    public boolean isEmpty(KeyspaceView keys) {
        return count(keys) == 0;
    }

    /// Returns the first rows, with their values.
    public List<Row<K, V>> rows(KeyspaceView keys, int limit) {
        return range.isEmpty()
                ? List.of()
                : map(keys.range(range, limit), pair -> new Row<>(table, pair, keys.budget(), null));
    }

    public List<V> values(KeyspaceView keys, int limit) {
        return map(rows(keys, limit), Row::value);
    }

    /// Returns the first keys. Reads nothing from the disk.
    public List<K> keys(KeyspaceView keys, int limit) {
        return map(pairs(keys, limit), pair -> table.keyOf(pair.key()));
    }

    /// Returns the first row, whose value is loaded when it is needed; null if there is none.
    public @Nullable Row<K, V> first(KeyspaceView keys) {
        List<KeyValue> pairs = pairs(keys, 1);
        return pairs.isEmpty() ? null : lazy(keys, pairs.getFirst());
    }

    /// Returns all rows as a stream that reads only as far as it is consumed. A value is loaded when it is
    /// needed, which must be before its row is changed or deleted.
    public Stream<Row<K, V>> scan(KeyspaceView keys) {
        return StreamSupport.stream(Spliterators.spliteratorUnknownSize(iterator(keys), Spliterator.ORDERED), false);
    }

    /// Deletes the first rows, and returns how many.
    public int delete(Workspace keys, int limit) {
        List<K> found = keys(keys, limit);
        found.forEach(key -> table.delete(keys, key));
        return found.size();
    }

    /// Returns the first rows that a caller may read.
    public Page<K, V> page(KeyspaceView keys, int limit, Predicate<Row<K, V>> mayRead) {
        return page(keys, limit, mayRead, _ -> true);
    }

    /// Returns the first rows that a caller may read and that match a filter. The token tells nothing about
    /// the rows that the caller may not read.
    ///
    /// @param limit at least 1. A page can have fewer rows, even none, although more follow
    public Page<K, V> page(KeyspaceView keys, int limit, Predicate<Row<K, V>> mayRead, Predicate<Row<K, V>> matches) {
        var rows = new ArrayList<Row<K, V>>();
        Row<K, V> lastReadable = null;
        int scanned = 0;
        for (Iterator<Row<K, V>> all = iterator(keys); all.hasNext(); ) {
            Row<K, V> row = all.next();
            if (mayRead.test(row)) {
                if (matches.test(row)) {
                    if (lastReadable != null && rows.size() >= limit) {
                        return new Page<>(rows, Page.tokenAfter(lastReadable));
                    }
                    rows.add(row);
                }
                lastReadable = row;
            }
            if (++scanned > Math.max(limit, PageTokens.SCAN_MAX) && all.hasNext()) {
                return new Page<>(rows, PageTokens.sealed(row.pair().key(), keys.secret()));
            }
        }
        return new Page<>(rows, "");
    }

    /// Most lists here have one element or none, for which a stream costs more than the read.
    private static <T, R> List<R> map(List<T> elements, Function<T, R> function) {
        var results = new ArrayList<R>(elements.size());
        for (T each : elements) {
            results.add(function.apply(each));
        }
        return Collections.unmodifiableList(results);
    }

    private List<KeyValue> pairs(KeyspaceView keys, int limit) {
        return range.isEmpty() ? List.of() : keys.rangeWithoutValues(range, limit);
    }

    private Row<K, V> lazy(KeyspaceView keys, KeyValue pair) {
        return new Row<>(table, pair, keys.budget(), keys);
    }

    private Iterator<Row<K, V>> iterator(KeyspaceView keys) {
        return new Iterator<>() {
            private static final int BATCH_MAX = 1_024;

            private int batchSize = 8;
            private List<KeyValue> batch = pairs(keys, batchSize);
            private int position;

            @Override
            public boolean hasNext() {
                if (position == batchSize) {
                    Bytes next = KeyRange.single(batch.getLast().key()).to();
                    batchSize = Math.min(4 * batchSize, BATCH_MAX);
                    batch = beginAt(Objects.requireNonNull(next)).pairs(keys, batchSize);
                    position = 0;
                }
                return position < batch.size();
            }

            @Override
            public Row<K, V> next() {
                if (!hasNext()) {
                    throw new NoSuchElementException();
                }
                return lazy(keys, batch.get(position++));
            }
        };
    }
}
