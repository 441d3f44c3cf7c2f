package io.althing.feature.stacks.state;

import io.althing.platform.state.Empty;
import io.althing.platform.state.Retention;
import io.althing.platform.state.Row;
import io.althing.platform.state.Table;
import io.althing.platform.state.Timer;
import io.althing.store.cluster.LostWrites;
import io.althing.store.data.Bytes;
import io.althing.store.module.KeyspaceView;
import io.althing.store.module.Workspace;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The tables of [StackModule]. `stacks.proto` documents the fields that clients see.
public final class StackTables {
    /// The key of a numbered row in a history of a stack, such as a version or a run. The number is
    /// negated, so that the newest row comes first and can be found without a counter.
    public record Entry(String name, long negatedNumber) {
        public static Entry of(String name, long number) {
            return new Entry(name, -number);
        }

        public long number() {
            return -negatedNumber;
        }
    }

    /// The key of an upload or a waiting client: the name of the stack and an id within it.
    public record Part(String name, String id) {}

    public record ChunkKey(String name, String upload, int index) {}

    public record RecordKey(String name, int index) {}

    public record StepKey(String name, long run, String id) {}

    /// The key of the text of a run, a plan or a drift report.
    ///
    /// @param number the number of the run or plan; 0 for a drift report
    public record TextKey(String name, Owner owner, long number) {
        public enum Owner {
            RUN,
            PLAN,
            DRIFT
        }
    }

    /// The time at which a waiting client loses its place in the queue, or at which the chunks of
    /// an upload are deleted.
    public record Deadline(long dueMillis, boolean isWaiter, Part part) implements Timer {}

    public record Expiry(long dueMillis, String name) implements Timer {}

    /// Compressed data. It is also encrypted with the stack's key if the members have master keys.
    ///
    /// @param keyId the [WrappedKey#id] of the key; 0 if the data is not encrypted
    public record Sealed(boolean isEncrypted, Bytes bytes, long keyId) {}

    /// The key of one stack, encrypted with a master key.
    ///
    /// @param id a random number that distinguishes the key from those of deleted stacks with the
    ///     same name. It stays the same when the master key changes
    public record WrappedKey(String masterKey, Bytes wrapped, long id) {}

    public record Policy(long lockExpiryMillis, boolean requiresLock, boolean allowsPush) {
        static final Policy DEFAULT = new Policy(0, false, false);
    }

    /// A set of chunks that does not belong to a version. The chunks are deleted at `dueMillis`.
    ///
    /// @param isClosed false while the chunks can still become a version; true if they were already
    ///     written and are kept only for clients that are still reading them
    public record Upload(int chunks, long storedBytes, boolean isClosed, long dueMillis) {}

    /// Describes the content of a state. A member extracts these facts before it proposes the
    /// write.
    ///
    /// @param digest the SHA-256 hash of the state
    public record Content(
            String upload,
            int chunks,
            long sizeBytes,
            Bytes digest,
            String lineage,
            long serial,
            int resources,
            boolean isEncrypted) {}

    /// One version of a stack's state.
    ///
    /// @param lockToken the token of the lock under which the version was written; 0 if it was
    ///     written without a lock
    public record Version(
            Content content, long storedBytes, long timeMillis, Client writer, long lockToken, long restoredFrom) {}

    /// A client that holds or requests the lock of a stack.
    public record Client(String id, String who, String operation, String user, String address, boolean readsJournal) {
        static Client withoutLock(String user) {
            return new Client("", "", "", user, "", false);
        }
    }

    /// The current holder of a stack's lock.
    ///
    /// @param usedMillis when the lock was taken, or last used to write the state
    /// @param expiryMillis how long the lock lasts without being used, unless the stack's policy
    ///     sets another time
    /// @param batches the number of the last batch that the holder appended to the journal
    /// @param run the number of the holder's latest run; 0 if it has started none
    public record Holder(
            Client client,
            long token,
            long sinceMillis,
            long usedMillis,
            long expiryMillis,
            long expiresAtMillis,
            long batches,
            long run) {
        Holder expiring(long used, long expiresAt) {
            return new Holder(client, token, sinceMillis, used, expiryMillis, expiresAt, batches, run);
        }

        Holder with(long lastBatch, long lastRun) {
            return new Holder(
                    client, token, sinceMillis, usedMillis, expiryMillis, expiresAtMillis, lastBatch, lastRun);
        }
    }

    /// A client in the queue for a stack's lock.
    ///
    /// @param arrival the revision of the client's first attempt, which determines its place
    public record Waiter(Client client, long arrival, long sinceMillis, int attempts, long dueMillis) {}

    /// An entry in the history of a stack's lock.
    ///
    /// @param client the client that held the lock which the event is about
    public record Event(Kind kind, long timeMillis, String user, Client client, String detail) {
        public enum Kind {
            LOCKED,
            UNLOCKED,
            UNLOCK_FORCED,
            LOCK_EXPIRED,
            LEASE_ENDED,
            WRITE_REFUSED,
            JOURNAL_DISCARDED
        }
    }

    @SuppressWarnings("SameNameButDifferent") // Each record has its own Status.
    public record Run(
            String id,
            Status status,
            String operation,
            String user,
            String who,
            long startedMillis,
            long finishedMillis,
            String summary) {
        public enum Status {
            RUNNING,
            SUCCEEDED,
            FAILED,
            INTERRUPTED
        }

        Run ended(Status end, long timeMillis, String text) {
            return new Run(id, end, operation, user, who, startedMillis, timeMillis, text);
        }
    }

    @SuppressWarnings("SameNameButDifferent") // Each record has its own Status.
    public record Step(
            String address,
            String action,
            List<String> dependencies,
            Status status,
            String detail,
            long startedMillis,
            long finishedMillis) {
        public enum Status {
            WAITING,
            RUNNING,
            DONE,
            FAILED,
            SKIPPED
        }
    }

    @SuppressWarnings("SameNameButDifferent") // Each record has its own Status.
    public record Plan(
            Status status,
            String digest,
            long serial,
            String summary,
            String user,
            long timeMillis,
            String reviewer,
            long reviewedMillis) {
        public enum Status {
            PENDING,
            APPROVED,
            REJECTED,
            APPLIED,
            SUPERSEDED
        }

        boolean isOpen() {
            return status == Status.PENDING || status == Status.APPROVED;
        }

        Plan with(Status next) {
            return new Plan(next, digest, serial, summary, user, timeMillis, reviewer, reviewedMillis);
        }
    }

    public record Drift(
            String agent,
            long checkedMillis,
            long sinceMillis,
            int count,
            List<String> resources,
            String error,
            long plan) {}

    private static final Retention LAST_VERSIONS = Retention.automatic(
                    "A stack keeps its last 100 versions, within 256 MiB. An unfinished upload expires"
                            + " after 10 minutes.")
            .harmlessBecause(
                    "No time is promised. The current version stays, and a restore of a deleted one is refused.");

    private static final Retention LAST_RECORDS = Retention.automatic(
                    "A stack keeps its last 10 runs, 20 plans and 200 events.")
            .harmlessBecause("No time is promised. The audit log keeps approvals, forced unlocks and restores.");

    public static final Table<Deadline, Empty> DEADLINES = table(1, "deadlines", Deadline.class, Empty.class);
    public static final Table<Expiry, Empty> EXPIRIES = table(2, "expiries", Expiry.class, Empty.class);
    public static final Table<String, Policy> STACKS = table(3, "stacks", String.class, Policy.class)
            .retention(Retention.ownedByUsers("A user deletes the stack."));

    /// The encryption key of each stack; see [StackKeyWriter].
    public static final Table<String, WrappedKey> DATA_KEYS = table(4, "data-keys", String.class, WrappedKey.class)
            .retention(Retention.automatic("The stack was deleted an hour ago."));

    /// The times at which the key of a stack is deleted, unless the stack exists then.
    public static final Table<Expiry, Empty> KEY_TIMERS =
            table(17, "key-timers", Expiry.class, Empty.class).retention(Retention.automatic("The timer fires."));

    public static final Table<ChunkKey, Sealed> CHUNKS =
            table(5, "chunks", ChunkKey.class, Sealed.class).retention(LAST_VERSIONS);
    public static final Table<Part, Upload> UPLOADS = table(6, "uploads", Part.class, Upload.class)
            .indexedBy(DEADLINES, (part, upload) -> List.of(new Deadline(upload.dueMillis, false, part)))
            .retention(LAST_VERSIONS);
    public static final Table<Entry, Version> VERSIONS =
            table(7, "versions", Entry.class, Version.class).retention(LAST_VERSIONS);
    public static final Table<String, Holder> LOCKS = table(8, "locks", String.class, Holder.class)
            .indexedBy(
                    EXPIRIES,
                    (name, holder) ->
                            holder.expiresAtMillis == 0 ? List.of() : List.of(new Expiry(holder.expiresAtMillis, name)))
            .retention(Retention.ownedByUsers("The holder or an operator unlocks the stack, or the lock expires."));
    public static final Table<Part, Waiter> WAITERS = table(9, "waiters", Part.class, Waiter.class)
            .indexedBy(DEADLINES, (part, waiter) -> List.of(new Deadline(waiter.dueMillis, true, part)))
            .retention(Retention.automatic("The client gets the lock, or stops asking for it."));
    public static final Table<Entry, Event> EVENTS =
            table(10, "events", Entry.class, Event.class).retention(LAST_RECORDS);
    public static final Table<RecordKey, Sealed> JOURNAL = table(11, "journal", RecordKey.class, Sealed.class)
            .retention(Retention.ownedByUsers("The next apply writes the state, or a user discards the journal."));
    public static final Table<Entry, Run> RUNS =
            table(12, "runs", Entry.class, Run.class).retention(LAST_RECORDS);
    public static final Table<StepKey, Step> STEPS =
            table(13, "steps", StepKey.class, Step.class).retention(LAST_RECORDS);
    public static final Table<Entry, Plan> PLANS =
            table(14, "plans", Entry.class, Plan.class).retention(LAST_RECORDS);
    public static final Table<String, Drift> DRIFTS = table(15, "drifts", String.class, Drift.class)
            .retention(Retention.ownedByUsers("A user deletes the stack."));
    public static final Table<TextKey, Sealed> TEXTS =
            table(16, "texts", TextKey.class, Sealed.class).retention(LAST_RECORDS);

    static final List<Table<?, ?>> ALL = List.of(
            STACKS,
            DATA_KEYS,
            CHUNKS,
            UPLOADS,
            VERSIONS,
            LOCKS,
            WAITERS,
            EVENTS,
            JOURNAL,
            RUNS,
            STEPS,
            PLANS,
            DRIFTS,
            TEXTS,
            KEY_TIMERS);

    private StackTables() {}

    private static <K, V> Table<K, V> table(int number, String name, Class<K> key, Class<V> value) {
        return Table.of(number, name, key, value);
    }

    /// Returns the number of the newest row in a history; 0 if there is none.
    public static long newest(Table<Entry, ?> history, KeyspaceView keys, String name) {
        var first = history.where(name).first(keys);
        return first == null ? 0 : first.key().number();
    }

    /// Returns the number for the next row in a history. It skips the numbers that an old primary
    /// may have issued, because a user may approve a plan or restore a version by such a number.
    static long next(Table<Entry, ?> history, Workspace keys, String name) {
        Row<Entry, ?> newest = history.where(name).first(keys);
        Row<?, ?> youngest = newest == null ? STACKS.row(keys, name) : newest;
        boolean isAffected = youngest != null && keys.lostWrites().mayAffect(youngest.createRevision());
        return (newest == null ? 0 : newest.key().number()) + (isAffected ? LostWrites.SMALL_JUMP : 0) + 1;
    }

    /// Returns the current version of a stack's state, or null if the stack has no state.
    public static @Nullable Version current(KeyspaceView keys, String name) {
        var first = VERSIONS.where(name).first(keys);
        return first == null ? null : first.value();
    }

    /// Returns the clients that wait for a lock, in the order of their arrival.
    public static List<Waiter> queue(KeyspaceView keys, String name) {
        return WAITERS.where(name).values(keys, Integer.MAX_VALUE).stream()
                .sorted(Comparator.comparingLong(Waiter::arrival))
                .toList();
    }
}
