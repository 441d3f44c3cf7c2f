package io.althing.platform.state;

import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.data.KeyValue;
import io.althing.store.module.KeyspaceView;
import io.althing.store.module.Workspace;
import io.althing.store.share.FairShares;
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

/// A range of the rows of a [Table]. A slice only describes the range; each method that reads gets
/// the state as an argument. Immutable.
///
/// The methods that narrow a slice take the leading parts of a key, as [Table#where] does. Always
/// pass the parts from the first one on, even if the slice is already narrowed by them. A whole key
/// works too.
///
/// @param range the range of stored keys, which is also what to watch for changes of this slice
public record Slice<K, V>(Table<K, V> table, KeyRange range) {
    /// With this many samples, the share of a small owner is still eight samples.
    private static final int SAMPLES_MAX = 256;

    /// How many of the oldest rows of a bounded list are compared by owner, besides those to drop.
    private static final int COMPARED_MAX = 1_000;

    /// Returns the part of this slice that starts at the rows with these key parts (inclusive).
    public Slice<K, V> from(Object... parts) {
        return beginAt(table.prefix(parts));
    }

    /// Returns the part of this slice that comes after all rows with these key parts.
    public Slice<K, V> after(Object... parts) {
        return beyond(table.where(parts));
    }

    /// Returns the part of this slice that comes after the end of another slice.
    public Slice<K, V> beyond(Slice<K, V> other) {
        Bytes next = other.range.to();
        return next == null ? endAt(range.from()) : beginAt(next);
    }

    /// Returns the part of this slice that comes before the rows with these key parts.
    public Slice<K, V> before(Object... parts) {
        return endAt(table.prefix(parts));
    }

    /// Returns the part of this slice that ends with the rows with these key parts (inclusive).
    public Slice<K, V> through(Object... parts) {
        Bytes next = KeyRange.prefix(table.prefix(parts)).to();
        return next == null ? this : endAt(next);
    }

    /// Returns the part of this slice that follows the pages which a client has already read.
    ///
    /// @param token the [Page#token] of the previous page; empty for the first page
    /// @throws IllegalArgumentException if the token does not belong to this table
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

    /// Returns the number of rows. This is cheap, however many rows there are.
    public int count(KeyspaceView keys) {
        return range.isEmpty() ? 0 : keys.count(range);
    }

    public boolean isEmpty(KeyspaceView keys) {
        return count(keys) == 0;
    }

    /// Returns whether this slice has `max` rows, or whether the team or user of the current request
    /// has reached its share of that number.
    public boolean isFull(Workspace keys, int max) {
        int count = count(keys);
        // The own rows are counted only if they can matter.
        return FairShares.isReached(max, count, count) && FairShares.isReached(max, count, ownRows(keys));
    }

    /// Estimates how many rows are charged to the team or user of the current request. Returns 0 if
    /// the cluster [has no shares][Workspace#hasShares].
    public long ownRows(Workspace keys) {
        return keys.hasShares() ? keys.useOf(range, SAMPLES_MAX).ownRows() : 0;
    }

    /// Chooses `count` rows to drop from a bounded list whose oldest row comes first: those of the
    /// owners who have the most among the oldest rows.
    public List<K> surplus(Workspace keys, int count, Function<K, ?> ownerOf) {
        return count > 0 && keys.hasShares()
                ? FairShares.surplus(keys(keys, count + COMPARED_MAX), count, ownerOf)
                : keys(keys, count);
    }

    /// Returns the first `limit` rows, with their values loaded.
    public List<Row<K, V>> rows(KeyspaceView keys, int limit) {
        return range.isEmpty()
                ? List.of()
                : map(keys.range(range, limit), pair -> new Row<>(table, pair, keys.budget(), null));
    }

    public List<V> values(KeyspaceView keys, int limit) {
        return map(rows(keys, limit), Row::value);
    }

    /// Returns the keys of the first `limit` rows. This loads no values.
    public List<K> keys(KeyspaceView keys, int limit) {
        return map(pairs(keys, limit), pair -> table.keyOf(pair.key()));
    }

    /// Returns the first row, or null if the slice is empty. The row's value is loaded on first
    /// access.
    public @Nullable Row<K, V> first(KeyspaceView keys) {
        List<KeyValue> pairs = pairs(keys, 1);
        return pairs.isEmpty() ? null : lazy(keys, pairs.getFirst());
    }

    /// Returns all rows as a lazy stream, which reads only as far as it is consumed. A row's value
    /// is loaded on first access, so read the value before you change or delete the row.
    public Stream<Row<K, V>> scan(KeyspaceView keys) {
        return StreamSupport.stream(Spliterators.spliteratorUnknownSize(iterator(keys), Spliterator.ORDERED), false);
    }

    /// Works like [#scan], and merges further keys into the rows. Use it for items that are stored in
    /// other tables. Their rows have only a key, and those outside this slice are left out.
    ///
    /// @param others lazy streams of keys that are not in this table, each in the table's order
    public Stream<Row<K, V>> scanWith(KeyspaceView keys, List<Stream<K>> others) {
        return StreamSupport.stream(
                Spliterators.spliteratorUnknownSize(iterator(keys, others), Spliterator.ORDERED), false);
    }

    private Iterator<Row<K, V>> iterator(KeyspaceView keys, List<Stream<K>> others) {
        Iterator<Row<K, V>> merged = iterator(keys);
        for (Stream<K> each : others) {
            merged = new MergedRows<>(
                    merged,
                    each.map(table::bytesOf)
                            .filter(range::contains)
                            .map(key -> table.rowOf(new KeyValue(key, 0, 0, 0, Bytes.EMPTY, 0)))
                            .iterator());
        }
        return merged;
    }

    /// Deletes the first `limit` rows, and returns how many were deleted.
    public int delete(Workspace keys, int limit) {
        List<K> found = keys(keys, limit);
        found.forEach(key -> table.delete(keys, key));
        return found.size();
    }

    /// Returns a page with the first `limit` rows that the caller may read.
    public Page<K, V> page(KeyspaceView keys, int limit, Predicate<Row<K, V>> mayRead) {
        return page(keys, limit, mayRead, _ -> true);
    }

    /// Returns a page with the first rows that the caller may read and that match a filter. The
    /// page's token reveals nothing about rows that the caller may not read.
    ///
    /// One call examines a limited number of rows. So a page can have fewer than `limit` rows, or
    /// none, although more follow.
    ///
    /// @param limit the maximum number of rows; at least 1
    public Page<K, V> page(KeyspaceView keys, int limit, Predicate<Row<K, V>> mayRead, Predicate<Row<K, V>> matches) {
        return pageWith(keys, List.of(), limit, mayRead, matches);
    }

    /// Works like [#page(KeyspaceView, int, Predicate, Predicate)] for the rows of [#scanWith].
    public Page<K, V> pageWith(
            KeyspaceView keys,
            List<Stream<K>> others,
            int limit,
            Predicate<Row<K, V>> mayRead,
            Predicate<Row<K, V>> matches) {
        var rows = new ArrayList<Row<K, V>>();
        Row<K, V> lastReadable = null;
        int scanned = 0;
        for (Iterator<Row<K, V>> all = iterator(keys, others); all.hasNext(); ) {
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

    /// Maps a list without a stream. Most lists here have at most one element, and for those a
    /// stream would cost more than the read itself.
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
