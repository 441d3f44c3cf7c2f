package io.althing.platform.state;

import io.althing.platform.encoding.Encoded;
import io.althing.platform.encoding.KeyCodec;
import io.althing.platform.encoding.Schema;
import io.althing.platform.encoding.ValueCodec;
import io.althing.store.auth.User;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.data.KeyValue;
import io.althing.store.data.Limit;
import io.althing.store.data.WorkBudget;
import io.althing.store.module.KeyspaceView;
import io.althing.store.module.Workspace;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A typed table in the keyspace of a [TypedStateMachine], with its rows sorted by key. Declare
/// each table as a constant. The object holds no rows itself: each method gets the state to read or
/// to change as its argument `keys`.
///
/// [KeyCodec] lists the supported types of keys, and [ValueCodec] those of values.
public final class Table<K, V> {
    /// An index of this table.
    ///
    /// @param keysOf returns the keys under which a row appears in the index
    private record Index<K, V, I>(Table<I, Empty> table, BiFunction<K, V, List<I>> keysOf) {
        List<Bytes> entries(K key, @Nullable V value) {
            return encode(keys(key, value));
        }

        private List<I> keys(K key, @Nullable V value) {
            return value == null ? List.of() : keysOf.apply(key, value);
        }

        private List<Bytes> encode(List<I> keys) {
            var encoded = new ArrayList<Bytes>(keys.size());
            for (I each : keys) {
                encoded.add(table.bytesOf(each));
            }
            return encoded;
        }

        void update(Workspace workspace, K key, @Nullable Row<K, V> old, @Nullable V value, long lease) {
            List<I> oldKeys = keys(key, old == null ? null : old.value());
            List<I> newKeys = keys(key, value);
            workspace.budget().step((long) oldKeys.size() * newKeys.size());
            boolean isSameLease = old != null && old.lease() == lease;
            if (isSameLease && oldKeys.equals(newKeys)) {
                // Most writes leave most indexes as they are, and need not encode their keys.
                return;
            }
            List<Bytes> before = encode(oldKeys);
            List<Bytes> after = encode(newKeys);
            for (Bytes each : before) {
                if (!after.contains(each)) {
                    workspace.delete(each);
                }
            }
            for (Bytes each : after) {
                if (!isSameLease || !before.contains(each)) {
                    workspace.put(each, Bytes.EMPTY, lease);
                }
            }
        }
    }

    @Limit(
            of = "size up to which an existing item with a lease may grow in a full feature",
            per = Limit.Per.REQUEST,
            unit = Limit.Unit.BYTES)
    private static final int LEASED_ROW_BYTES_MAX = 512;

    private static final long ROOT_ACCOUNT = User.account(User.ROOT);

    private final int number;
    private final String name;
    private final int since;
    private final KeyRange allKeys;
    private final KeyCodec<K> keyCodec;
    private final ValueCodec<V> valueCodec;
    private final List<Index<K, V, ?>> indexes;
    private final @Nullable Retention retention;

    /// Whether this table was passed to the constructor of a [TypedStateMachine]. [#put] refuses to
    /// write to a table that was not.
    volatile boolean isListed;

    private Table(
            int number,
            String name,
            int since,
            KeyCodec<K> keys,
            ValueCodec<V> values,
            List<Index<K, V, ?>> indexes,
            @Nullable Retention retention) {
        this.number = number;
        this.name = name;
        this.since = since;
        this.allKeys = KeyRange.prefix(Bytes.wrap(new byte[] {(byte) number}));
        this.keyCodec = keys;
        this.valueCodec = values;
        this.indexes = List.copyOf(indexes);
        this.retention = retention;
    }

    /// Declares a table.
    ///
    /// @param number the table's number, from 1 to 255 and unique in its state machine. It is part
    ///     of every stored key, so never change it
    /// @param name the name in the schema and in error messages
    public static <K, V> Table<K, V> of(int number, String name, Class<K> key, Class<V> value) {
        if (number < 1 || number > 255) {
            throw new IllegalArgumentException("table " + name + " needs a number from 1 to 255, not " + number);
        }
        return new Table<>(
                number,
                name,
                FeatureLevel.FIRST,
                new KeyCodec<>(number, key),
                new ValueCodec<>(value),
                List.of(),
                null);
    }

    /// Declares a table that has only keys, such as an index or a table of timers.
    public static <K> Table<K, Empty> ofKeys(int number, String name, Class<K> key) {
        return of(number, name, key, Empty.class);
    }

    /// Declares a table that holds a [Subspace], which is a nested keyspace with its own tables,
    /// for each key. The generic checks of invariants skip its rows, so the state machine must
    /// check them itself.
    public static <K> Table<K, Subspace.Rows> ofSubspaces(int number, String name, Class<K> key) {
        return of(number, name, key, Subspace.Rows.class);
    }

    /// Returns a copy of this table that is marked as added in a later feature level (version of
    /// the stored format). It can be written only once all members support that level.
    public Table<K, V> since(int level) {
        return new Table<>(number, name, level, keyCodec, valueCodec, indexes, retention);
    }

    /// Returns whether a cluster with this feature level has the table. An operation that visits all
    /// tables must leave out the others, because an older member is not charged for them.
    public boolean existsAt(int featureLevel) {
        return since <= featureLevel;
    }

    /// Returns a copy of this table that declares what removes its rows. Every table needs this
    /// declaration, except for indexes, whose entries are removed with their rows.
    public Table<K, V> retention(Retention declared) {
        return new Table<>(number, name, since, keyCodec, valueCodec, indexes, declared);
    }

    /// Returns a copy of this table with an index, which [#put] and [#delete] keep up to date.
    /// Index entries are attached to the lease of their row. Several tables may share an index. An
    /// index cannot be added later to a table that already has rows.
    ///
    /// @param keysOf returns the index keys for a row. No other row may have the same index key. An
    ///     empty list leaves the row out of the index
    public <I> Table<K, V> indexedBy(Table<I, Empty> index, BiFunction<K, V, List<I>> keysOf) {
        var all = new ArrayList<>(indexes);
        all.add(new Index<>(index, keysOf));
        return new Table<>(number, name, since, keyCodec, valueCodec, all, retention);
    }

    /// Returns the value of a row, or null if there is no such row.
    public @Nullable V get(KeyspaceView keys, K key) {
        KeyValue pair = keys.get(bytesOf(key));
        return pair == null ? null : valueOf(pair.value(), keys.budget());
    }

    /// Returns a row with its value, revisions and lease, or null if there is no such row.
    public @Nullable Row<K, V> row(KeyspaceView keys, K key) {
        return rowAt(keys, bytesOf(key));
    }

    private @Nullable Row<K, V> rowAt(KeyspaceView keys, Bytes storedKey) {
        KeyValue pair = keys.get(storedKey);
        return pair == null ? null : new Row<>(this, pair, keys.budget(), null);
    }

    /// Returns an earlier version of a row, as it was written at `modRevision`; see
    /// [KeyspaceView#version].
    public @Nullable Row<K, V> version(KeyspaceView keys, K key, long modRevision) {
        KeyValue pair = keys.version(bytesOf(key), modRevision);
        return pair == null ? null : new Row<>(this, pair, keys.budget(), null);
    }

    /// Returns whether a row exists. This does not load its value.
    public boolean contains(KeyspaceView keys, K key) {
        return keys.count(KeyRange.single(bytesOf(key))) > 0;
    }

    /// Adds a key to a table that has only keys; see [#ofKeys].
    public void add(Workspace keys, K key) {
        put(keys, key, valueOf(Bytes.EMPTY, keys.budget()));
    }

    /// Creates or replaces a row that has no lease, and updates the indexes.
    public void put(Workspace keys, K key, V value) {
        put(keys, key, value, 0);
    }

    /// Creates or replaces a row, and updates the indexes.
    ///
    /// @param lease the id of an existing lease, at whose end the row is deleted; 0 for none
    /// @throws IllegalStateException if no state machine lists this table, or if the row needs a
    ///     higher feature level than the cluster has. Members of an earlier build would store
    ///     different bytes for such a row
    public void put(Workspace keys, K key, V value, long lease) {
        put(keys, key, value, lease, null);
    }

    /// Works like [#put] for a row that the caller has already read, and keeps its lease. This
    /// saves decoding the row again for the indexes.
    ///
    /// @param current the row, which must not have changed since it was read
    public void replace(Workspace keys, Row<K, V> current, V value) {
        put(keys, current.key(), value, current.lease(), current);
    }

    private void put(Workspace keys, K key, V value, long lease, @Nullable Row<K, V> current) {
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
        boolean isOldNeeded = !indexes.isEmpty() || keys.isGrowthLimited();
        Row<K, V> old = current == null && isOldNeeded ? rowAt(keys, encodedKey.bytes()) : current;
        Runnable write = () -> {
            indexes.forEach(index -> index.update(keys, key, old, value, lease));
            if (retention != null && retention.rule().equals(Retention.FIXED) && keys.hasShares()) {
                keys.runOnAccount(ROOT_ACCOUNT, () -> keys.put(encodedKey.bytes(), encodedValue.bytes(), lease));
            } else {
                keys.put(encodedKey.bytes(), encodedValue.bytes(), lease);
            }
        };
        if (keys.isGrowthLimited() && isRenewal(old, value, encodedValue.bytes(), lease)) {
            keys.runOutsideQuota(write);
        } else {
            write.run();
        }
    }

    /// Returns whether an overwrite may grow a row however full its feature is. That is so if only
    /// numbers grow, such as a version or a deadline, or if a row with a lease stays small.
    /// Repeating such overwrites cannot grow the row without end.
    private boolean isRenewal(@Nullable Row<K, V> old, V value, Bytes encoded, long lease) {
        if (old == null || encoded.length() < old.pair().value().length()) {
            return false;
        }
        return lease != 0 && encoded.length() <= LEASED_ROW_BYTES_MAX
                || valueCodec.contentSize(value) <= valueCodec.contentSize(old.value());
    }

    /// Deletes a row, if it exists.
    public void delete(Workspace keys, K key) {
        Bytes storedKey = bytesOf(key);
        Row<K, V> old = indexes.isEmpty() ? null : rowAt(keys, storedKey);
        indexes.forEach(index -> index.update(keys, key, old, null, 0));
        keys.delete(storedKey);
    }

    /// Deletes a row that the caller has already read; see [#replace].
    public void deleteRow(Workspace keys, Row<K, V> current) {
        indexes.forEach(index -> index.update(keys, current.key(), current, null, 0));
        keys.delete(current.pair().key());
    }

    /// Returns the slice of all rows.
    public Slice<K, V> all() {
        return new Slice<>(this, allKeys);
    }

    /// Returns the slice of the rows whose keys begin with these parts; see [KeyCodec#prefix]. For
    /// example, with keys `(topic, offset)`, `where("orders")` selects all rows of that topic.
    public Slice<K, V> where(Object... parts) {
        return new Slice<>(this, KeyRange.prefix(prefix(parts)));
    }

    /// Works like [#where], but the last part is only a prefix of a `String` or [Bytes] part of the
    /// key.
    public Slice<K, V> startingWith(Object... parts) {
        return new Slice<>(this, KeyRange.prefix(keyCodec.prefix(parts, true)));
    }

    /// Returns the keys of this table that are attached to a lease, in order.
    public List<K> attachedTo(KeyspaceView keys, long lease) {
        List<Bytes> attached = keys.leaseKeys(lease);
        return attached.isEmpty()
                ? List.of()
                : attached.stream().filter(this::has).map(this::keyOf).toList();
    }

    /// Returns whether a stored key, such as that of an event, belongs to this table.
    public boolean has(Bytes key) {
        return !key.isEmpty() && Byte.toUnsignedInt(key.array()[0]) == number;
    }

    /// Wraps a stored key and value of this table, such as those of an event, as a row. The row of
    /// a deletion has no value.
    public Row<K, V> rowOf(KeyValue pair) {
        return new Row<>(this, pair, WorkBudget.NONE, null);
    }

    public K keyOf(Bytes key) {
        return keyCodec.decode(key);
    }

    public Bytes bytesOf(K key) {
        return keyCodec.encode(key).bytes();
    }

    /// Returns the stored form of a value.
    public Bytes encode(V value) {
        return valueCodec.encode(value).bytes();
    }

    /// Returns the feature level that a member needs to understand a row, or only its key.
    public int levelOf(K key, @Nullable V value) {
        int ofKey = Math.max(since, keyCodec.encode(key).level());
        return value == null ? ofKey : Math.max(ofKey, valueCodec.encode(value).level());
    }

    V valueOf(Bytes value, WorkBudget budget) {
        try {
            return valueCodec.decode(value, budget);
        } catch (IllegalArgumentException e) {
            // Do not let this pass as an IllegalArgumentException, which would blame the client's request.
            throw new IllegalStateException("a row of " + name + " cannot be read: " + e.getMessage(), e);
        }
    }

    Bytes prefix(Object[] parts) {
        return keyCodec.prefix(parts, false);
    }

    int number() {
        return number;
    }

    @Nullable
    Retention declaredRetention() {
        return retention;
    }

    /// Returns whether this table declares a [#retention], as all tables but indexes do.
    public boolean hasRetention() {
        return retention != null;
    }

    /// Decodes a stored row, and throws a runtime exception if that fails.
    void checkRow(KeyValue pair) {
        if (valueCodec.type() != Subspace.Rows.class) {
            var _ = keyOf(pair.key());
            var _ = valueOf(pair.value(), WorkBudget.NONE);
        }
    }

    boolean hasIndex(Table<?, ?> other) {
        return indexes.stream().anyMatch(index -> index.table == other);
    }

    /// Returns this table, followed by its indexes.
    public Stream<Table<?, ?>> withIndexes() {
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

    /// Checks that each row survives decoding and encoding unchanged, and that the indexes match
    /// the rows. A row may name an entry of an index twice, but two rows must not share one.
    ///
    /// @throws IllegalStateException if a check fails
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
                            ? rows.stream()
                                    .flatMap(row -> index.entries(row.key(), row.value()).stream()
                                            .distinct())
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
                .flatMap(index -> all().scan(keys)
                        .flatMap(row ->
                                index.entries(row.key(), row.value()).stream().distinct()));
    }

    @Override
    public String toString() {
        return name;
    }
}
