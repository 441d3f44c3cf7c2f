package io.althing.feature.keys.state;

import io.althing.platform.state.Empty;
import io.althing.platform.state.Table;
import io.althing.platform.state.Timer;
import io.althing.store.data.Bytes;
import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/// The tables of transactions over keys.

public final class KeysTables {

    /// A pessimistic transaction.
    public record Open(String user, String label, long sinceMillis) {}

    public record Held(TxId transaction, KeyName name) {}

    /// @param turn the revision at which the transaction began to wait
    public record Wait(KeyName name, long turn) {}

    public record Queued(KeyName name, long turn, TxId transaction) {}

    /// @param dueMillis when the outcome is forgotten
    public record OutcomeKey(long dueMillis, TxId transaction, String user) implements Timer {}

    /// @param revision of the commit; 0 for a rollback
    public record Ending(long revision) {}

    public record Tally(long conflicts, long lastMillis) {}

    /// The last version of a sharded key.
    ///
    /// @param value null for a deletion
    /// @param firstTimestamp before it, the key did not exist
    /// @param collectMillis when a deletion is collected
    public record Latest(@Nullable Bytes value, long timestamp, long firstTimestamp, long collectMillis) {}

    /// @param replacedTimestamp that of the next version
    public record PastKey(Bytes key, long replacedTimestamp) {}

    public record Past(@Nullable Bytes value, long timestamp, long collectMillis) {}

    /// A past version that was replaced at the timestamp, or a deletion at it.
    public record Garbage(long dueMillis, Bytes key, long timestamp, boolean isDeletion) implements Timer {}

    /// Percolator's lock, with the value that it will commit.
    ///
    /// @param expiresMillis from then on, other clients may roll the transaction back
    public record Prewritten(
            TxId transaction,
            long snapshot,
            String primaryCluster,
            @Nullable Bytes value,
            long expiresMillis) {}

    public record PrewrittenKey(TxId transaction, Bytes key) {}

    /// @param timestamp the greatest one that this cluster has given out, or served a read at. It
    ///     is even
    /// @param safePoint versions that earlier snapshots need may be collected
    public record Clock(long timestamp, long safePoint) {}

    /// This cluster as a part of a map.
    ///
    /// @param served the ranges that it serves have its name
    /// @param lastMove the id of the last move that it has taken part in
    /// @param leaving the slice of that move, if this cluster is its source. While it is served, it
    ///     takes no new writes
    public record Part(
            long mapId,
            String name,
            RangeOwners served,
            long lastMove,
            @Nullable RangeMove leaving) {}

    public record Endpoints(List<String> urls) {}

    /// The map, which only the home has.
    public record Home(
            long id,
            SortedMap<String, Endpoints> clusters,
            RangeOwners ranges,
            @Nullable RangeMove move) {}

    public static final Table<TxId, Open> OPEN = Table.of(1, "open", TxId.class, Open.class);

    public static final Table<Held, Empty> HELD = Table.ofKeys(3, "held", Held.class);

    public static final Table<KeyName, TxId> HOLDERS = Table.of(2, "holders", KeyName.class, TxId.class)
            .indexedBy(HELD, (name, holder) -> List.of(new Held(holder, name)));

    static final Table<Queued, Empty> QUEUES = Table.ofKeys(5, "queues", Queued.class);

    public static final Table<TxId, Wait> WAITS = Table.of(4, "waits", TxId.class, Wait.class)
            .indexedBy(QUEUES, (waiter, wait) -> List.of(new Queued(wait.name, wait.turn, waiter)));

    static final Table<OutcomeKey, Ending> OUTCOMES = Table.of(6, "outcomes", OutcomeKey.class, Ending.class);

    /// By a hash of ordinary keys. The revision of a row is that of the last deletion by a
    /// transaction.
    static final Table<Integer, Empty> DELETIONS = Table.ofKeys(7, "deletions", Integer.class);

    public static final Table<KeyName, Tally> CONFLICTS = Table.of(8, "conflicts", KeyName.class, Tally.class);

    static final Table<Garbage, Empty> GARBAGE = Table.ofKeys(11, "garbage", Garbage.class);

    public static final Table<Bytes, Latest> LATEST = Table.of(9, "latest", Bytes.class, Latest.class)
            .indexedBy(
                    GARBAGE,
                    (key, latest) -> latest.value == null
                            ? List.of(new Garbage(latest.collectMillis, key, latest.timestamp, true))
                            : List.of());

    static final Table<PastKey, Past> PAST = Table.of(10, "past", PastKey.class, Past.class)
            .indexedBy(
                    GARBAGE,
                    (key, past) -> List.of(new Garbage(past.collectMillis, key.key, key.replacedTimestamp, false)));

    public static final Table<PrewrittenKey, Empty> PREWRITERS = Table.ofKeys(13, "prewriters", PrewrittenKey.class);

    public static final Table<Bytes, Prewritten> PREWRITES = Table.of(12, "prewrites", Bytes.class, Prewritten.class)
            .indexedBy(PREWRITERS, (key, lock) -> List.of(new PrewrittenKey(lock.transaction, key)));

    /// Commits whose secondaries may still be locked. They stay until a client knows better.
    public static final Table<TxId, Ending> DECISIONS = Table.of(14, "decisions", TxId.class, Ending.class);

    /// The key of the tables with one row.
    public static final int ONLY = 0;

    static final Table<Integer, Clock> CLOCK = Table.of(15, "clock", Integer.class, Clock.class);

    public static final Table<Integer, Part> PART = Table.of(16, "part", Integer.class, Part.class);

    public static final Table<Integer, Home> HOME = Table.of(17, "home", Integer.class, Home.class);

    static final List<Table<?, ?>> ALL = List.of(
            OPEN, HOLDERS, WAITS, OUTCOMES, DELETIONS, CONFLICTS, LATEST, PAST, PREWRITES, DECISIONS, CLOCK, PART,
            HOME);

    private KeysTables() {}
}
