package io.althing.feature.coordination.state;

import static io.althing.feature.coordination.state.CoordinationTables.HOLDS;
import static io.althing.feature.coordination.state.CoordinationTables.QUEUES;
import static io.althing.feature.coordination.state.CoordinationTables.RESOURCES;
import static io.althing.feature.coordination.state.CoordinationTables.SESSIONS;
import static io.althing.feature.coordination.state.CoordinationTables.SESSION_HOLDS;
import static io.althing.feature.coordination.state.CoordinationTables.WAITS;
import static io.althing.platform.state.StateInvariant.require;

import io.althing.feature.coordination.state.CoordinationTables.SessionDescription;
import io.althing.platform.state.TypedStateMachine;
import io.althing.store.auth.PermissionSpace;
import io.althing.store.auth.RangePermission;
import io.althing.store.cluster.AuditAction;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.data.Bytes;
import io.althing.store.module.KeyspaceView;
import io.althing.store.module.WorkClass;
import io.althing.store.module.Workspace;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The state machine of locks, semaphores, elections, barriers, counters, worker numbers and rate
/// limits.
public final class CoordinationModule extends TypedStateMachine<CoordinationRequest> {
    /// Identifies the module and its keyspace in the log and on disk.
    public static final int NUMBER = 1;

    public static final CoordinationModule MACHINE = new CoordinationModule();

    private static final int RECLAIMED_MAX = 64;

    private CoordinationModule() {
        super(NUMBER, "coordination", CoordinationRequest.class, CoordinationTables.ALL);
    }

    @Override
    protected CoordinationResponse execute(CoordinationRequest request, Workspace keys) {
        long caller = sessionOf(request);
        if (keys.hasLease(caller) && !keys.hasClientLease(caller)) {
            if (request instanceof CoordinationRequest.Cancel && keys.isLeaseConcealed(caller)) {
                // This is the response for a session that does not exist.
                return new CoordinationResponse.Cancelled();
            }
            throw Rejections.sessionLost(caller);
        }
        if (keys.isGrowthLimited() && takesSpace(request) && keys.featureLevel() >= FeatureLevel.SECOND) {
            // These tables have no timer, so their expired rows could keep the feature full forever.
            Cancellations.deleteExpired(keys, RECLAIMED_MAX);
            Counters.deleteExpired(keys, RECLAIMED_MAX);
        }
        var lockManager = new LockManager(keys);
        return switch (request) {
            case CoordinationRequest.DescribeSession(var session, var delay, var label, var user, var client) -> {
                Rejections.requireSession(keys, session);
                // Other features need sessions too. The limit for leases bounds these rows.
                keys.runOutsideQuota(
                        () -> SESSIONS.put(keys, session, new SessionDescription(delay, label, user, client)));
                yield new CoordinationResponse.Done();
            }
            case CoordinationRequest.Acquire operation -> lockManager.acquire(operation);
            case CoordinationRequest.Release operation -> lockManager.release(operation);
            case CoordinationRequest.RequireHeld(var held, var release) -> {
                held.forEach(each -> requireHeld(each, keys));
                yield release == null ? new CoordinationResponse.Done() : execute(release, keys);
            }
            case CoordinationRequest.Cancel operation -> lockManager.cancel(operation);
            case CoordinationRequest.Proclaim operation -> lockManager.proclaim(operation);
            case CoordinationRequest.ResizeSemaphore(var semaphore) -> {
                keys.useQuotaReserve();
                yield lockManager.resize(semaphore);
            }
            case CoordinationRequest.DeleteSemaphore(var name) -> deleteSemaphore(name, keys);
            case CoordinationRequest.ForceRelease operation -> lockManager.forceRelease(operation);
            case CoordinationRequest.ChangeCounter operation -> Counters.change(operation, keys);
            case CoordinationRequest.TakePermits operation -> RateLimits.take(operation, keys.timeMillis(), keys);
            case CoordinationRequest.AcquireWorkerNumber operation -> WorkerNumbers.acquire(operation, keys);
            case CoordinationRequest.RenewWorkerNumber operation -> WorkerNumbers.renew(operation, keys);
        };
    }

    private static void requireHeld(CoordinationRequest.Held held, Workspace keys) {
        // During a lock delay, the hold belongs to a lease of this module.
        if (!keys.hasClientLease(held.ownerId().session())) {
            throw Rejections.sessionLost(held.ownerId().session());
        }
        var hold = new CoordinationQueries(keys).hold(held.resource().id(), held.ownerId());
        if (hold == null || hold.token() != held.token() || !hold.has(held.resource())) {
            throw Rejections.noLongerHeld(held.resource().id(), held.token());
        }
    }

    /// Fencing tokens are revisions of the store, so they keep growing if the name is used again.
    private static CoordinationResponse deleteSemaphore(Bytes name, Workspace keys) {
        var id = new ResourceId(ResourceType.SEMAPHORE, name);
        if (RESOURCES.get(keys, id) instanceof ResourceUsage usage && !usage.isIdle()) {
            throw CoordinationReason.IN_USE.because("the " + id + " has " + usage.holders() + " holders and "
                    + usage.waiting() + " waiting requests: delete it after they have released their permits");
        }
        RESOURCES.delete(keys, id);
        return new CoordinationResponse.Done();
    }

    /// Returns the session on whose behalf the request is made, or 0 if the request needs no
    /// session.
    private static long sessionOf(CoordinationRequest request) {
        return switch (request) {
            case CoordinationRequest.DescribeSession operation -> operation.session();
            case CoordinationRequest.Acquire operation -> operation.ownerId().session();
            case CoordinationRequest.Release operation -> operation.ownerId().session();
            case CoordinationRequest.Cancel operation -> operation.ownerId().session();
            case CoordinationRequest.Proclaim operation -> operation.ownerId().session();
            case CoordinationRequest.AcquireWorkerNumber operation ->
                operation.ownerId().session();
            case CoordinationRequest.RenewWorkerNumber operation ->
                operation.ownerId().session();
            case CoordinationRequest.ResizeSemaphore _,
                    CoordinationRequest.RequireHeld _,
                    CoordinationRequest.DeleteSemaphore _,
                    CoordinationRequest.ForceRelease _,
                    CoordinationRequest.ChangeCounter _,
                    CoordinationRequest.TakePermits _ -> 0;
        };
    }

    @Override
    protected List<RangePermission> permissionsOf(CoordinationRequest request, KeyspaceView keys) {
        return PermissionSpace.COORDINATION.writing(request.names());
    }

    @Override
    public PermissionSpace leaseSpace() {
        return PermissionSpace.COORDINATION;
    }

    @Override
    protected WorkClass workClassOf(CoordinationRequest request) {
        return request instanceof CoordinationRequest.ChangeCounter
                        || request instanceof CoordinationRequest.TakePermits
                ? WorkClass.ORDINARY
                : WorkClass.LIVENESS;
    }

    @Override
    protected boolean takesSpace(CoordinationRequest request) {
        return request instanceof CoordinationRequest.Acquire
                || request instanceof CoordinationRequest.DescribeSession
                || request instanceof CoordinationRequest.ChangeCounter
                || request instanceof CoordinationRequest.TakePermits
                || request instanceof CoordinationRequest.AcquireWorkerNumber;
    }

    @Override
    protected @Nullable AuditAction auditOf(CoordinationRequest request) {
        return request instanceof CoordinationRequest.ForceRelease(var who, var resource, long token, var _)
                ? new AuditAction(
                        "lock.force-release",
                        resource.resourceType().word() + " " + resource.name(),
                        "held by " + who.owner() + " in session " + Long.toHexString(who.session()) + " with token "
                                + token)
                : null;
    }

    @Override
    public void leaseEnded(long lease, boolean isExpiry, Workspace keys) {
        new LockManager(keys).leaseEnded(lease, isExpiry);
        WorkerNumbers.sessionEnded(lease, keys);
    }

    @Override
    public List<Bytes> namesOf(long lease, KeyspaceView keys) {
        return new CoordinationQueries(keys).namesOf(lease);
    }

    @Override
    protected void check(KeyspaceView keys) {
        int holders = 0;
        for (var row : RESOURCES.all().rows(keys, Integer.MAX_VALUE)) {
            checkResource(row.key(), row.value(), keys);
            holders += row.value().holders();
        }
        require(HOLDS.all().count(keys) == holders, "each hold belongs to a resource");
        require(SESSION_HOLDS.all().count(keys) == holders, "each hold belongs to a session");
    }

    private static void checkResource(ResourceId resource, ResourceUsage usage, KeyspaceView keys) {
        long units = 0;
        var holds = HOLDS.where(resource).rows(keys, Integer.MAX_VALUE);
        for (var row : holds) {
            units += row.value().units();
            require(keys.hasLease(row.key().ownerId().session()), resource + ": the session of a holder exists");
            require(
                    row.value().exclusive() == 0 || holds.size() == 1,
                    resource + ": an exclusive holder is the only one");
        }
        require(units == usage.heldUnits(), resource + ": held units are counted");
        require(holds.size() == usage.holders(), resource + ": holders are counted");
        var queue = QUEUES.where(resource).values(keys, Integer.MAX_VALUE);
        require(queue.size() == usage.waiting(), resource + ": waiting requests are counted");
        for (OwnerId who : queue) {
            require(WAITS.contains(keys, who), resource + ": each entry of the queue has its request");
        }
    }
}
