package io.althing.feature.coordination.state;

import io.althing.platform.encoding.Since;
import io.althing.platform.state.Empty;
import io.althing.platform.state.Receipts;
import io.althing.platform.state.Retention;
import io.althing.platform.state.Table;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.data.Bytes;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The tables of [CoordinationModule]. A session is identified by the id of its lease.
///
/// [#SESSION_HOLDS] and [#QUEUES] are indexes that [LockManager] maintains by hand. If they were
/// declared as indexes, each handover of a lock would need additional reads.
public final class CoordinationTables {
    public record HoldKey(ResourceId resource, OwnerId ownerId) {}

    public record SessionHold(long session, ResourceId resource, String owner) {
        OwnerId ownerId() {
            return new OwnerId(session, owner);
        }
    }

    /// The key of a waiting request in the queue of one resource. The keys sort in the order in
    /// which the requests are served.
    ///
    /// @param rank the negated priority, so that the highest priority comes first
    /// @param place the revision at which the request was queued
    public record QueueKey(ResourceId resource, long rank, long place) {}

    /// The settings of a session that its lease does not have.
    ///
    /// @param user the user who opened the session; empty if the user is not known
    public record SessionDescription(
            long lockDelaySeconds,
            String label,
            String user,
            @Since(2) @Nullable SessionClient client) {}

    /// Tells operators where the client of a session runs. A text is empty if it is not known.
    public record SessionClient(String host, String application, String address) {}

    record WorkerKey(Bytes pool, int number) {}

    record SessionWorker(long session, WorkerKey worker) {}

    record FreeWorker(long reservedMillis, WorkerKey worker) {}

    public static final Table<ResourceId, ResourceUsage> RESOURCES = Table.of(
                    1, "resources", ResourceId.class, ResourceUsage.class)
            .retention(Retention.ownedByUsers(
                    "A user deletes the semaphore. The row of a lock, election or barrier is removed"
                            + " when it has no holders and no waiters."));

    public static final Table<HoldKey, ResourceHold> HOLDS = Table.of(2, "holds", HoldKey.class, ResourceHold.class)
            .retention(Retention.automatic("The owner releases the resource, or its session ends."));

    public static final Table<SessionHold, Empty> SESSION_HOLDS = Table.ofKeys(3, "session holds", SessionHold.class)
            .retention(Retention.automatic("The owner releases the resource, or its session ends."));

    /// The waiting owners of each resource, in the order in which they are served.
    public static final Table<QueueKey, OwnerId> QUEUES = Table.of(4, "queues", QueueKey.class, OwnerId.class)
            .retention(Retention.automatic("The request is granted or cancelled, or its session ends."));

    /// The waiting request of each owner. The row is deleted when the request is granted or
    /// cancelled.
    public static final Table<OwnerId, QueuedRequest> WAITS = Table.of(5, "waits", OwnerId.class, QueuedRequest.class)
            .retention(Retention.automatic("The request is granted or cancelled, or its session ends."));

    /// The number of each owner's last cancelled request.
    static final Table<OwnerId, Long> CANCELLED = Table.of(6, "cancelled", OwnerId.class, Long.class)
            .retention(Retention.automatic("The session ends, or a newer cancellation displaces the row.")
                    .harmlessBecause("A displaced row moves to the table `past cancellations`."));

    /// The cancellations that have left [#CANCELLED], with the time at which they left it.
    static final Receipts<Cancellations.CancelledKey, Long> PAST_CANCELLATIONS = new Receipts<>(
            Table.of(19, "past cancellations", Cancellations.CancelledKey.class, Long.class)
                    .retention(Retention.automatic(
                            "The session ends, or a later cancellation finds the row 10 minutes old.")),
            20,
            FeatureLevel.SECOND,
            Long::longValue);

    /// The timers, keyed by the lease that implements them. There are two kinds:
    ///
    /// - The timer of a hold with a time limit. When its lease ends, the resources of the stored
    ///   request are released.
    /// - A timer of [LaterGrants], whose stored request has the lease itself as its owner. When its
    ///   lease ends, the queues of the request's resources advance.
    static final Table<Long, CoordinationRequest.Acquire> TIMERS = Table.of(
                    7, "timers", Long.class, CoordinationRequest.Acquire.class)
            .retention(Retention.automatic("The timer fires, or its hold ends."));

    public static final Table<Long, SessionDescription> SESSIONS = Table.of(
                    8, "sessions", Long.class, SessionDescription.class)
            .retention(Retention.automatic("The session ends."));

    static final Table<Long, ForcedReleases> FORCED_RELEASES = Table.of(
                    9, "forced releases", Long.class, ForcedReleases.class)
            .retention(Retention.automatic("The session ends."));

    public static final Table<Bytes, Empty> OPEN_BARRIERS = Table.ofKeys(10, "open barriers", Bytes.class)
            .retention(Retention.automatic("The last party leaves the barrier."));

    public static final Table<Bytes, Counters.Counter> COUNTERS = Table.of(
                    11, "counters", Bytes.class, Counters.Counter.class)
            .retention(Retention.ownedByUsers(
                    "A user sets the counter to 0, or counts the latch down. After 10 minutes at 0, the"
                            + " creation of other counters removes it."));

    static final Table<Counters.PastKey, Counters.Past> PAST_CHANGES = Table.of(
                    18, "past changes", Counters.PastKey.class, Counters.Past.class)
            .since(FeatureLevel.SECOND)
            .retention(Retention.automatic(
                    "The change of a busy counter is two to four minutes old. Later changes then remove the row."));

    /// For each rate limit, the time at which all its permits are available again, in microseconds
    /// since 1970.
    static final Table<Bytes, Long> RATES = Table.of(12, "rates", Bytes.class, Long.class)
            .retention(Retention.automatic(
                    "All permits have been available for a minute. The creation of other rate limits then"
                            + " removes the row."));

    static final Table<SessionWorker, Empty> SESSION_WORKERS = Table.ofKeys(13, "session workers", SessionWorker.class);

    static final Table<FreeWorker, Empty> FREE_WORKERS = Table.ofKeys(16, "free workers", FreeWorker.class);

    static final Table<WorkerKey, WorkerNumbers.Worker> WORKERS = Table.of(
                    14, "workers", WorkerKey.class, WorkerNumbers.Worker.class)
            .indexedBy(
                    SESSION_WORKERS,
                    (key, worker) -> worker.ownerId() instanceof OwnerId who
                            ? List.of(new SessionWorker(who.session(), key))
                            : List.of())
            .indexedBy(
                    FREE_WORKERS,
                    (key, worker) -> worker.ownerId() == null
                            ? List.of(new FreeWorker(worker.reservedMillis(), key))
                            : List.of())
            .retention(
                    Retention.automatic("The number is free, and its last id is more than a day old. The first use of"
                            + " other numbers, in any pool, then removes the row."));

    /// The latest reserved time of all rows that were removed from [#WORKERS]. Its only key is 0.
    static final Table<Integer, Long> REMOVED_WORKERS =
            Table.of(17, "removed workers", Integer.class, Long.class).retention(Retention.fixedRows(1));

    static final Table<Sweep, Sweep.Position> SWEEPS = Table.of(15, "sweeps", Sweep.class, Sweep.Position.class)
            .retention(Retention.fixedRows(Sweep.values().length));

    static final List<Table<?, ?>> ALL = List.of(
            RESOURCES,
            HOLDS,
            SESSION_HOLDS,
            QUEUES,
            WAITS,
            CANCELLED,
            TIMERS,
            SESSIONS,
            FORCED_RELEASES,
            OPEN_BARRIERS,
            COUNTERS,
            RATES,
            WORKERS,
            REMOVED_WORKERS,
            SWEEPS,
            PAST_CHANGES,
            PAST_CANCELLATIONS.table());

    private CoordinationTables() {}
}
