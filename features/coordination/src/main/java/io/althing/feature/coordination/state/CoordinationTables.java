package io.althing.feature.coordination.state;

import io.althing.platform.state.Empty;
import io.althing.platform.state.Table;
import io.althing.store.data.Bytes;
import java.util.List;

/// The tables of this feature. A session is the id of its lease.
///
/// [LockManager] writes [#SESSION_HOLDS] and [#QUEUES] itself. As declared indexes they would cost
/// each hand-over of a lock further reads.
public final class CoordinationTables {
    public record HoldKey(ResourceId resource, OwnerId ownerId) {}

    public record SessionHold(long session, ResourceId resource, String owner) {
        OwnerId ownerId() {
            return new OwnerId(session, owner);
        }
    }

    /// @param rank the negated priority, so that the highest one comes first
    /// @param place the revision of the request
    public record QueueKey(ResourceId resource, long rank, long place) {}

    /// @param user empty if it is not known
    public record SessionDescription(long lockDelaySeconds, String label, String user) {}

    record WorkerKey(Bytes pool, int number) {}

    record SessionWorker(long session, WorkerKey worker) {}

    public static final Table<ResourceId, ResourceUsage> RESOURCES =
            Table.of(1, "resources", ResourceId.class, ResourceUsage.class);

    public static final Table<HoldKey, ResourceHold> HOLDS = Table.of(2, "holds", HoldKey.class, ResourceHold.class);

    public static final Table<SessionHold, Empty> SESSION_HOLDS = Table.ofKeys(3, "session holds", SessionHold.class);

    /// The waiting owners of each resource, in the order in which they are served.
    public static final Table<QueueKey, OwnerId> QUEUES = Table.of(4, "queues", QueueKey.class, OwnerId.class);

    /// The waiting request of each owner. It is deleted when it is granted or cancelled.
    public static final Table<OwnerId, QueuedRequest> WAITS = Table.of(5, "waits", OwnerId.class, QueuedRequest.class);

    /// The number of each owner's last cancelled request.
    static final Table<OwnerId, Long> CANCELLED = Table.of(6, "cancelled", OwnerId.class, Long.class);

    /// For each lease that limits a hold, the request whose resources are released when it ends. If the
    /// lease is the owner of the request, the queues of its resources advance instead.
    static final Table<Long, CoordinationRequest.Acquire> TIMERS =
            Table.of(7, "timers", Long.class, CoordinationRequest.Acquire.class);

    public static final Table<Long, SessionDescription> SESSIONS =
            Table.of(8, "sessions", Long.class, SessionDescription.class);

    static final Table<Long, ForcedReleases> FORCED_RELEASES =
            Table.of(9, "forced releases", Long.class, ForcedReleases.class);

    public static final Table<Bytes, Empty> OPEN_BARRIERS = Table.ofKeys(10, "open barriers", Bytes.class);

    public static final Table<Bytes, Counters.Counter> COUNTERS =
            Table.of(11, "counters", Bytes.class, Counters.Counter.class);

    /// When each rate limit has all its permits again, in microseconds since 1970.
    static final Table<Bytes, Long> RATES = Table.of(12, "rates", Bytes.class, Long.class);

    static final Table<SessionWorker, Empty> SESSION_WORKERS = Table.ofKeys(13, "session workers", SessionWorker.class);

    static final Table<WorkerKey, WorkerNumbers.Worker> WORKERS = Table.of(
                    14, "workers", WorkerKey.class, WorkerNumbers.Worker.class)
            .indexedBy(
                    SESSION_WORKERS,
                    (key, worker) -> worker.ownerId() instanceof OwnerId who
                            ? List.of(new SessionWorker(who.session(), key))
                            : List.of());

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
            WORKERS);

    private CoordinationTables() {}
}
