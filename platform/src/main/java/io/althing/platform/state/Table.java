package io.althing.platform.state;

import io.althing.platform.encoding.Encoded;
import io.althing.platform.encoding.KeyCodec;
import io.althing.platform.encoding.Schema;
import io.althing.platform.encoding.ValueCodec;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.data.KeyValue;
import io.althing.store.data.WorkBudget;
import io.althing.store.module.KeyspaceView;
import io.althing.store.module.Workspace;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Rows of one kind in the keyspace of a [TypedStateMachine], ordered by key. A table is a constant
/// that describes the rows; each method gets the state to read or to change.
///
/// [KeyCodec] lists the types of keys, and [ValueCodec] those of values.
public final class Table<K, V> {
    /// @param keysOf returns the keys that a row has in the index
    private record Index<K, V, I>(Table<I, Empty> table, BiFunction<K, V, List<I>> keysOf) {
        List<Bytes> entries(K key, @Nullable V value) {
            return value == null
                    ? List.of()
                    : keysOf.apply(key, value).stream().map(table::bytesOf).toList();
        }
    }

    private final int number;
    private final String name;
    private final int since;
    private final KeyCodec<K> keyCodec;
    private final ValueCodec<V> valueCodec;
    private final List<Index<K, V, ?>> indexes;

    /// Set when a state machine is created with this table.
    volatile boolean isListed;

    private Table(
            int number, String name, int since, KeyCodec<K> keys, ValueCodec<V> values, List<Index<K, V, ?>> indexes) {
        this.number = number;
        this.name = name;
        this.since = since;
        this.keyCodec = keys;
        this.valueCodec = values;
        this.indexes = List.copyOf(indexes);
    }

    /// @param number 1 to 255, unique in its state machine. It is stored, so it never changes
    /// @param name for the schema and for errors
    public static <K, V> Table<K, V> of(int number, String name, Class<K> key, Class<V> value) {
        if (number < 1 || number > 255) {
            throw new IllegalArgumentException("table " + name + " needs a number from 1 to 255, not " + number);
        }
        return new Table<>(
                number, name, FeatureLevel.FIRST, new KeyCodec<>(number, key), new ValueCodec<>(value), List.of());
    }

    /// Returns a table without values.
    public static <K> Table<K, Empty> ofKeys(int number, String name, Class<K> key) {
        return of(number, name, key, Empty.class);
    }

    /// Returns a table that has a [Subspace] for each key. Its state machine checks their invariants.
    public static <K> Table<K, Subspace.Rows> ofSubspaces(int number, String name, Class<K> key) {
        return of(number, name, key, Subspace.Rows.class);
    }

    /// Returns this table as one that a later feature level has added.
    public Table<K, V> since(int level) {
        return new Table<>(number, name, level, keyCodec, valueCodec, indexes);
    }

    /// Returns this table with an index, which [#put] and [#delete] keep up to date. Entries are attached
    /// to the lease of their row. Several tables may share an index. An index cannot be added to a table
    /// that has rows.
    ///
    /// @param keysOf returns the keys of a row in the index, which no other row may have; none to leave
    ///     the row out
    public <I> Table<K, V> indexedBy(Table<I, Empty> index, BiFunction<K, V, List<I>> keysOf) {
        var all = new ArrayList<>(indexes);
        all.add(new Index<>(index, keysOf));
        return new Table<>(number, name, since, keyCodec, valueCodec, all);
    }

    public @Nullable V get(KeyspaceView keys, K key) {
        KeyValue pair = keys.get(bytesOf(key));
        return pair == null ? null : valueOf(pair.value(), keys.budget());
    }

    /// Returns the value with its revisions and its lease; null if there is no such row.
    public @Nullable Row<K, V> row(KeyspaceView keys, K key) {
        KeyValue pair = keys.get(bytesOf(key));
        return pair == null ? null : new Row<>(this, pair, keys.budget(), null);
    }

    /// Returns a row as a put at an earlier revision has left it: see [KeyspaceView#version].
    public @Nullable Row<K, V> version(KeyspaceView keys, K key, long modRevision) {
        KeyValue pair = keys.version(bytesOf(key), modRevision);
        return pair == null ? null : new Row<>(this, pair, keys.budget(), null);
    }

    /// Reads nothing from the disk.
    public boolean contains(KeyspaceView keys, K key) {
        return keys.count(KeyRange.single(bytesOf(key))) > 0;
    }

    /// Puts a key into a table without values.
    public void add(Workspace keys, K key) {
        put(keys, key, valueOf(Bytes.EMPTY, keys.budget()));
    }

    public void put(Workspace keys, K key, V value) {
        put(keys, key, value, 0);
    }

    /// @param lease must exist; the row is deleted when it ends. 0 for none
    /// @throws IllegalStateException if the row uses what the cluster's feature level does not have yet.
    ///     Members of an earlier build would store other bytes. Also if no state machine lists this table
    public void put(Workspace keys, K key, V value, long lease) {
        Encoded encodedKey = keyCodec.encode(key);
        Encoded encodedValue = valueCodec.encode(value);
        int level = Math.max(since, Math.max(encodedKey.level(), encodedValue.level()));
        if (level > FeatureLevel.FIRST && level > keys.featureLevel()) {
            throw new IllegalStateException("a row of " + name + " needs feature level " + level
                    + ": write it only for an operation of that level, or check Workspace.featureLevel");
        }
        if (!isListed) {
            throw new IllegalStateException("the table " + name + " is written, but its state machine does not list it:"
                    + " add it to the tables in the constructor");
        }
        updateIndexes(keys, key, value, lease);
        keys.put(encodedKey.bytes(), encodedValue.bytes(), lease);
    }

    /// Deletes a row, if it exists.
    public void delete(Workspace keys, K key) {
        updateIndexes(keys, key, null, 0);
        keys.delete(bytesOf(key));
    }

    private void updateIndexes(Workspace keys, K key, @Nullable V value, long lease) {
        if (indexes.isEmpty()) {
            return;
        }
        Row<K, V> old = row(keys, key);
        for (Index<K, V, ?> index : indexes) {
            List<Bytes> before = index.entries(key, old == null ? null : old.value());
            List<Bytes> after = index.entries(key, value);
            keys.budget().step((long) before.size() * after.size());
            before.stream().filter(each -> !after.contains(each)).forEach(keys::delete);
            after.stream()
                    .filter(each -> old == null || old.lease() != lease || !before.contains(each))
                    .forEach(each -> keys.put(each, Bytes.EMPTY, lease));
        }
    }

    public Slice<K, V> all() {
        return where();
    }

    /// Returns the rows whose keys begin with these parts: see [KeyCodec#prefix].
    public Slice<K, V> where(Object... parts) {
        return new Slice<>(this, KeyRange.prefix(prefix(parts)));
    }

    /// Like [#where], but the last part is only the beginning of a text or of bytes.
    public Slice<K, V> startingWith(Object... parts) {
        return new Slice<>(this, KeyRange.prefix(keyCodec.prefix(parts, true)));
    }

    /// Returns the keys of this table that are attached to a lease, in order.
    public List<K> attachedTo(KeyspaceView keys, long lease) {
        return keys.leaseKeys(lease).stream().filter(this::has).map(this::keyOf).toList();
    }

    /// Returns whether a key of the keyspace, such as that of an event, belongs to this table.
    public boolean has(Bytes key) {
        return !key.isEmpty() && Byte.toUnsignedInt(key.array()[0]) == number;
    }

    /// Returns the row of a pair of this table, such as that of an event. A deletion has no value.
    public Row<K, V> rowOf(KeyValue pair) {
        return new Row<>(this, pair, WorkBudget.NONE, null);
    }

    public K keyOf(Bytes key) {
        return keyCodec.decode(key);
    }

    public Bytes bytesOf(K key) {
        return keyCodec.encode(key).bytes();
    }

    V valueOf(Bytes value, WorkBudget budget) {
        try {
            return valueCodec.decode(value, budget);
        } catch (IllegalArgumentException e) {
            // No client has caused this.
            throw new IllegalStateException("a row of " + name + " cannot be read: " + e.getMessage(), e);
        }
    }

    Bytes prefix(Object[] parts) {
        return keyCodec.prefix(parts, false);
    }

    int number() {
        return number;
    }

    Stream<Table<?, ?>> withIndexes() {
        return Stream.concat(Stream.of(this), indexes.stream().map(Index::table));
    }

    void describe(Schema schema) {
        schema.addTable(
                number,
                name,
                since,
                keyCodec,
                valueCodec,
                indexes.stream().map(index -> index.table.number).toList());
    }

    /// @throws IllegalStateException if a row is not stored as this build would store it, or an index differs
    void check(KeyspaceView keys, List<Table<?, ?>> tables) {
        if (valueCodec.type() == Subspace.Rows.class) {
            return;
        }
        List<Row<K, V>> rows = all().rows(keys, Integer.MAX_VALUE);
        for (Row<K, V> row : rows) {
            if (!bytesOf(row.key()).equals(row.pair().key())
                    || !valueCodec.encode(row.value()).bytes().equals(row.pair().value())) {
                throw new IllegalStateException(row + " changes when it is decoded and encoded again");
            }
        }
        for (Index<K, V, ?> index : indexes) {
            List<Bytes> expected = tables.stream()
                    .flatMap(table -> table == this
                            ? rows.stream().flatMap(row -> index.entries(row.key(), row.value()).stream())
                            : table.entriesIn(index.table, keys))
                    .toList();
            if (expected.size() != index.table.all().count(keys)
                    || expected.stream().anyMatch(each -> keys.get(each) == null)) {
                throw new IllegalStateException("the index " + index.table + " differs from " + name);
            }
        }
    }

    private Stream<Bytes> entriesIn(Table<?, ?> indexTable, KeyspaceView keys) {
        return indexes.stream()
                .filter(index -> index.table == indexTable)
                .flatMap(index -> all().scan(keys).flatMap(row -> index.entries(row.key(), row.value()).stream()));
    }

    @Override
    public String toString() {
        return name;
    }
}
