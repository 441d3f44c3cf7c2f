package io.althing.feature.coordination.state;

import io.althing.store.StoreView;
import io.althing.store.auth.Caller;
import io.althing.store.command.Command;
import io.althing.store.command.CommandResult.Failure;
import io.althing.store.data.Bytes;
import io.althing.store.module.KeyspaceOptions;
import io.althing.store.module.KeyspaceView;
import io.althing.store.module.StateMachineModule;
import io.althing.store.module.Workspace;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The state machine of locks, semaphores, elections, barriers, counters, worker numbers and rate
/// limits.
public final class CoordinationModule implements StateMachineModule {
    /// Of the module and its keyspace, in the log and on disk.
    public static final int NUMBER = 1;

    /// Returns why a caller may not renew a lease; null if it may. The lease may be a session.
    public static @Nullable Failure checkRenewal(StoreView store, Caller caller, long lease) {
        KeyspaceView keys = store.keys(NUMBER);
        if (keys.hasLease(lease) && !keys.hasClientLease(lease)) {
            return Failure.LEASE_NOT_FOUND;
        }
        if (!store.auth().isEnabled()) {
            return null;
        }
        return store.authorizer().checkLeaseRenewal(caller, lease, new CoordinationQueries(keys).userOf(lease));
    }

    @Override
    public int number() {
        return NUMBER;
    }

    @Override
    public String name() {
        return "coordination";
    }

    /// Each request reads several small values.
    @Override
    public KeyspaceOptions keyspaceOptions() {
        return KeyspaceOptions.RESIDENT;
    }

    @Override
    public CoordinationResponse apply(Command.ModuleRequest moduleRequest, Workspace keys) {
        var lockManager = new LockManager(keys);
        var request = CoordinationCodec.decode(moduleRequest.names(), moduleRequest.request());
        long caller = sessionOf(request);
        if (keys.hasLease(caller) && !keys.hasClientLease(caller)) {
            return Rejections.sessionLost(caller);
        }
        return switch (request) {
            case CoordinationRequest.DescribeSession(var session, var delay, var label, var user) -> {
                if (!keys.hasLease(session)) {
                    yield Rejections.sessionLost(session);
                }
                keys.put(CoordinationKeys.session(session), new SessionRecord(delay, label, user).encode());
                yield new CoordinationResponse.Done();
            }
            case CoordinationRequest.Acquire ask -> lockManager.acquire(ask);
            case CoordinationRequest.Release ask -> lockManager.release(ask);
            case CoordinationRequest.Cancel ask -> lockManager.cancel(ask);
            case CoordinationRequest.Proclaim ask -> lockManager.proclaim(ask);
            case CoordinationRequest.ResizeSemaphore(var semaphore) -> lockManager.resize(semaphore);
            case CoordinationRequest.ForceRelease ask -> lockManager.forceRelease(ask);
            case CoordinationRequest.ChangeCounter ask -> Counters.change(ask, keys);
            case CoordinationRequest.TakePermits ask -> RateLimits.spend(ask, keys);
            case CoordinationRequest.AcquireWorkerNumber ask -> new WorkerNumbers(keys).take(ask);
            case CoordinationRequest.RenewWorkerNumber ask -> new WorkerNumbers(keys).keep(ask);
        };
    }

    /// The session that makes a request; 0 for a request without one.
    private static long sessionOf(CoordinationRequest request) {
        return switch (request) {
            case CoordinationRequest.DescribeSession ask -> ask.session();
            case CoordinationRequest.Acquire ask -> ask.ownerId().session();
            case CoordinationRequest.Release ask -> ask.ownerId().session();
            case CoordinationRequest.Cancel ask -> ask.ownerId().session();
            case CoordinationRequest.Proclaim ask -> ask.ownerId().session();
            case CoordinationRequest.AcquireWorkerNumber ask -> ask.ownerId().session();
            case CoordinationRequest.RenewWorkerNumber ask -> ask.ownerId().session();
            case CoordinationRequest.ResizeSemaphore _,
                    CoordinationRequest.ForceRelease _,
                    CoordinationRequest.ChangeCounter _,
                    CoordinationRequest.TakePermits _ -> 0;
        };
    }

    @Override
    public void leaseEnded(long lease, boolean isExpiry, Workspace keys) {
        new LockManager(keys).leaseEnded(lease, isExpiry);
        new WorkerNumbers(keys).leaseEnded(lease);
    }

    @Override
    public List<Bytes> namesOf(long lease, KeyspaceView keys) {
        return new CoordinationQueries(keys).namesOf(lease);
    }

    @Override
    public void checkInvariants(KeyspaceView keys) {
        new CoordinationInvariants(keys).check();
    }
}
