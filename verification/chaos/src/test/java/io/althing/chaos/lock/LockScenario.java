package io.althing.chaos.lock;

import io.althing.feature.coordination.state.CoordinationModule;
import io.althing.feature.coordination.state.CoordinationQueries;
import io.althing.feature.coordination.state.CoordinationRequest;
import io.althing.feature.coordination.state.OwnerId;
import io.althing.feature.coordination.state.ResourceRequest;
import io.althing.feature.coordination.state.ResourceType;
import io.althing.platform.feature.Features;
import io.althing.store.Store;
import io.althing.store.command.Command;
import io.althing.store.data.Bytes;
import io.althing.store.engine.MemoryDirectory;
import java.util.List;

/// A store in memory on which sessions 1, 2 and 3 acquire resources, to produce a log.
final class LockScenario {
    static final CoordinationRequest.AcquireOptions POOL =
            new CoordinationRequest.AcquireOptions(true, false, 0, 0, ContendedResource.PERMITS);

    private final Store store = Store.open(new MemoryDirectory().open(), Features.stateMachines());
    private long index;
    private long lastRequest;

    LockScenario() {
        for (long session = 1; session <= 3; session++) {
            apply(Command.GrantLease.ofSeconds(session, 10));
            send(new CoordinationRequest.DescribeSession(session, 0, "pid 1", "", null));
        }
    }

    private void apply(Command command) {
        store.apply(1, ++index, List.of(command));
        store.publish();
    }

    void send(CoordinationRequest coordinationRequest) {
        apply(CoordinationModule.MACHINE.command(coordinationRequest));
    }

    LockScenario acquire(long session, ContendedResource what) {
        return acquire(session, what.whole(), CoordinationRequest.AcquireOptions.WAIT);
    }

    LockScenario acquire(
            long session, ResourceRequest resourceRequest, CoordinationRequest.AcquireOptions acquireOptions) {
        send(new CoordinationRequest.Acquire(
                new OwnerId(session, "o"), ++lastRequest, List.of(resourceRequest), acquireOptions, Bytes.EMPTY));
        return this;
    }

    LockScenario release(long session, ContendedResource what) {
        send(new CoordinationRequest.Release(new OwnerId(session, "o"), ++lastRequest, List.of(what.whole()), false));
        return this;
    }

    LockScenario expire(long session) {
        apply(new Command.ExpireLeases(1, List.of(session)));
        return this;
    }

    long revision() {
        return store.revision();
    }

    /// The exclusive hold of the session.
    LockHold hold(long session, ContendedResource what) {
        CoordinationQueries.Holder holder = new CoordinationQueries(store.keys(CoordinationModule.NUMBER))
                .status(what.whole().id(), 1)
                .holders()
                .getFirst();
        return new LockHold(what, session, holder.token());
    }

    LockEvents log() {
        return LockEvents.of(store, 0);
    }

    static ResourceRequest permits(int permits) {
        return new ResourceRequest(ResourceType.SEMAPHORE, Bytes.utf8(ContendedResource.SEMAPHORE.label()), permits);
    }
}
