package io.althing.feature.keys.state;

import io.althing.platform.encoding.Since;
import io.althing.platform.state.Empty;
import io.althing.platform.state.Retention;
import io.althing.platform.state.Table;
import io.althing.platform.state.Timer;
import io.althing.store.data.Bytes;
import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/// The tables of transactions over keys.

public final class KeysTables {

    /// An open pessimistic transaction, with the details that operators see.
    public record Open(String user, String label, long sinceMillis) {}

    public record Held(TxId transaction, KeyName name) {}

    /// A transaction's wait for the lock on a key.
    ///
    /// @param turn the revision at which the transaction began to wait, which decides its place in
    ///     the queue
    public record Wait(KeyName name, long turn) {}

    public record Queued(KeyName name, long turn, TxId transaction) {}

    /// The key of a stored outcome.
    ///
    /// @param dueMillis the time at which the outcome is deleted
    public record OutcomeKey(long dueMillis, TxId transaction, String user) implements Timer {}

    /// The stored outcome of a transaction.
    ///
    /// @param revision the revision or timestamp of the commit; 0 for a rollback
    /// @param digest a hash of the request that has committed; 0 if there is none
    public record Ending(long revision, @Since(2) long digest) {}

    public record Tally(long conflicts, long lastMillis) {}

    /// The latest version of a sharded key.
    ///
    /// @param value the value; null if the key is deleted
    /// @param firstTimestamp the timestamp of the key's first version, before which it did not
    ///     exist
    /// @param collectMillis for a deleted key, the time at which this row is garbage-collected
    public record Latest(@Nullable Bytes value, long timestamp, long firstTimestamp, long collectMillis) {}

    /// The key of an older version of a sharded key.
    ///
    /// @param replacedTimestamp the timestamp of the version that replaced it
    public record PastKey(Bytes key, long replacedTimestamp) {}

    public record Past(@Nullable Bytes value, long timestamp, long collectMillis) {}

    /// A timer that garbage-collects either an older version that was replaced at `timestamp`, or
    /// the marker of a deletion at `timestamp`.
    public record Garbage(long dueMillis, Bytes key, long timestamp, boolean isDeletion) implements Timer {}

    /// A prewrite lock of the Percolator protocol, with the value that its transaction will commit.
    ///
    /// @param expiresMillis the time from which other clients may roll the transaction back
    public record Prewritten(
            TxId transaction,
            long snapshot,
            String primaryCluster,
            @Nullable Bytes value,
            long expiresMillis) {}

    public record PrewrittenKey(TxId transaction, Bytes key) {}

    /// The logical clock of this cluster for sharded keys.
    ///
    /// @param timestamp the greatest timestamp that this cluster has issued or observed. It is
    ///     always even
    /// @param safePoint the oldest snapshot that can be read. Versions that earlier snapshots need
    ///     may have been garbage-collected
    public record Clock(long timestamp, long safePoint) {}

    /// This cluster's role in a map of sharded keys.
    ///
    /// @param served the ranges that this cluster serves, which are those assigned to its name
    /// @param lastMove the id of the last move that this cluster has taken part in
    /// @param leaving the slice of that move, if this cluster is its source. While the cluster
    ///     still serves the slice, it accepts no new writes to it
    public record Part(
            long mapId,
            String name,
            RangeOwners served,
            long lastMove,
            @Nullable RangeMove leaving) {}

    public record Endpoints(List<String> urls) {}

    /// The map of sharded keys: the clusters, their ranges, and the move in progress. Only the home
    /// cluster stores it.
    public record Home(
            long id,
            SortedMap<String, Endpoints> clusters,
            RangeOwners ranges,
            @Nullable RangeMove move) {}

    public static final Table<TxId, Open> OPEN = Table.of(1, "open", TxId.class, Open.class)
            .retention(Retention.automatic("The transaction ends, at the latest at its deadline."));

    public static final Table<Held, Empty> HELD = Table.ofKeys(3, "held", Held.class);

    public static final Table<KeyName, TxId> HOLDERS = Table.of(2, "holders", KeyName.class, TxId.class)
            .indexedBy(HELD, (name, holder) -> List.of(new Held(holder, name)))
            .retention(Retention.automatic("The transaction ends, at the latest at its deadline."));

    static final Table<Queued, Empty> QUEUES = Table.ofKeys(5, "queues", Queued.class);

    public static final Table<TxId, Wait> WAITS = Table.of(4, "waits", TxId.class, Wait.class)
            .indexedBy(QUEUES, (waiter, wait) -> List.of(new Queued(wait.name, wait.turn, waiter)))
            .retention(Retention.automatic("The transaction ends, at the latest at its deadline."));

    static final Table<OutcomeKey, Ending> OUTCOMES = Table.of(6, "outcomes", OutcomeKey.class, Ending.class)
            .retention(Retention.automatic("The transaction's deadline is 20 s in the past."));

    /// Records deletions of ordinary keys, with one row for each hash bucket. The revision of a row
    /// is that of the last deletion by a transaction of any key in the bucket.
    static final Table<Integer, Empty> DELETIONS = Table.ofKeys(7, "deletions", Integer.class)
            .retention(Retention.ownedByUsers("Keys share 4,096 rows by their hash. Each team has 1,024 further rows.")
                    .harmlessBecause("At worst, a transaction meets a needless conflict, and is retried."));

    public static final Table<KeyName, Tally> CONFLICTS = Table.of(8, "conflicts", KeyName.class, Tally.class)
            .retention(Retention.limitedTo(ConflictTallies.KEYS_MAX, "Keys with more conflicts replace the others.")
                    .harmlessBecause("The rows are only statistics."));

    static final Table<Garbage, Empty> GARBAGE = Table.ofKeys(11, "garbage", Garbage.class);

    public static final Table<Bytes, Latest> LATEST = Table.of(9, "latest", Bytes.class, Latest.class)
            .indexedBy(
                    GARBAGE,
                    (key, latest) -> latest.value == null
                            ? List.of(new Garbage(latest.collectMillis, key, latest.timestamp, true))
                            : List.of())
            .retention(Retention.ownedByUsers("A user deletes the sharded key. Its row is removed 150 s later."));

    static final Table<PastKey, Past> PAST = Table.of(10, "past", PastKey.class, Past.class)
            .indexedBy(
                    GARBAGE,
                    (key, past) -> List.of(new Garbage(past.collectMillis, key.key, key.replacedTimestamp, false)))
            .retention(Retention.automatic("The version was replaced 150 s ago."));

    public static final Table<PrewrittenKey, Empty> PREWRITERS = Table.ofKeys(13, "prewriters", PrewrittenKey.class);

    public static final Table<Bytes, Prewritten> PREWRITES = Table.of(12, "prewrites", Bytes.class, Prewritten.class)
            .indexedBy(PREWRITERS, (key, lock) -> List.of(new PrewrittenKey(lock.transaction, key)))
            .retention(Retention.ownedByUsers(
                    "The client finishes its commit. If the client has crashed, the next user of the key or"
                            + " `ctl shards clean-up` does that."));

    /// The commits whose locks in other clusters may not be finished yet. A row stays until a
    /// client reports that all those locks are finished.
    public static final Table<TxId, Ending> DECISIONS = Table.of(14, "decisions", TxId.class, Ending.class)
            .retention(Retention.ownedByUsers(
                    "The client finishes its commit. If the client has crashed, `ctl shards clean-up` does that."));

    /// The key of the only row in the tables that have a single row.
    public static final int ONLY = 0;

    static final Table<Integer, Clock> CLOCK =
            Table.of(15, "clock", Integer.class, Clock.class).retention(Retention.fixedRows(1));

    public static final Table<Integer, Part> PART =
            Table.of(16, "part", Integer.class, Part.class).retention(Retention.fixedRows(1));

    public static final Table<Integer, Home> HOME =
            Table.of(17, "home", Integer.class, Home.class).retention(Retention.fixedRows(1));

    static final List<Table<?, ?>> ALL = List.of(
            OPEN, HOLDERS, WAITS, OUTCOMES, DELETIONS, CONFLICTS, LATEST, PAST, PREWRITES, DECISIONS, CLOCK, PART,
            HOME);

    private KeysTables() {}
}
