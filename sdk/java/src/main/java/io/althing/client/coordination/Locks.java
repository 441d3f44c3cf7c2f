package io.althing.client.coordination;

import io.althing.api.v1.LocksGrpc;
import io.althing.api.v1.LookRequest;
import io.althing.api.v1.Resource;
import io.althing.api.v1.ResourceKind;
import io.althing.client.rpc.Answer;
import io.althing.client.rpc.RetryMode;
import io.althing.client.rpc.Rpc;
import java.util.Collection;
import java.util.List;
import java.util.function.Consumer;

/// Locks, semaphores and elections by name. A name has 1 to 1,024 bytes, none of them zero. Each
/// kind of resource has its own names. Creating one of these objects sends no request.
public final class Locks {
    private final Rpc rpc;
    private final Sessions sessions;

    public Locks(Rpc rpc, Sessions sessions) {
        this.rpc = rpc;
        this.sessions = sessions;
    }

    DistributedLock taking(Claim claim) {
        return new DistributedLock(rpc, sessions, null, claim);
    }

    /// An exclusive lock.
    public DistributedLock lock(String name) {
        return taking(Claim.of(ResourceKind.LOCK, name, 0));
    }

    /// Several locks, acquired together or not at all. The order of the names cannot cause a
    /// deadlock.
    ///
    /// @param names at most 256, without duplicates
    public DistributedLock all(Collection<String> names) {
        List<Resource> resources = names.stream()
                .map(name -> Claim.resource(ResourceKind.LOCK, name, 0))
                .toList();
        return taking(Claim.of(resources));
    }

    public DistributedReadWriteLock readWriteLock(String name) {
        return new DistributedReadWriteLock(taking(Claim.of(ResourceKind.LOCK, name, 1)), lock(name), name);
    }

    /// Many locks under one name, selected by the hash of an object.
    ///
    /// @param stripes number of locks; it must be the same in all processes
    public StripedLock striped(String name, int stripes) {
        return new StripedLock(
                stripes,
                index -> lock(name + "/" + index),
                indexes -> all(indexes.stream().map(index -> name + "/" + index).toList()));
    }

    /// A semaphore.
    ///
    /// @param permits size of a new semaphore; an existing one must have the same size. 0 accepts
    ///     any size, but the semaphore must exist
    public DistributedSemaphore semaphore(String name, int permits) {
        if (permits < 0) {
            throw new IllegalArgumentException("the number of permits must not be negative: " + permits);
        }
        return new DistributedSemaphore(rpc, name, count -> taking(DistributedSemaphore.claim(name, count, permits)));
    }

    /// A barrier at which a fixed number of parties start together and finish together.
    ///
    /// @param parties number of parties; it must be the same for all
    public DistributedDoubleBarrier doubleBarrier(String name, int parties) {
        if (parties < 1) {
            throw new IllegalArgumentException("a barrier needs at least 1 party, not " + parties);
        }
        Claim place = Claim.of(ResourceKind.BARRIER, name, 1).semaphorePermits(parties);
        return new DistributedDoubleBarrier(rpc, name, taking(place));
    }

    public Election election(String name) {
        return new Election(this, name);
    }

    /// Returns everything that this client holds, including semaphore permits and leadership, in no
    /// particular order. Waiting requests are not included.
    public List<Grant> held() {
        return sessions.grants();
    }

    /// Returns the holders and waiters of a lock.
    public Answer<LockState> lockState(String name) {
        return state(ResourceKind.LOCK, name);
    }

    /// Returns the holders and waiters of a semaphore.
    public Answer<LockState> semaphoreState(String name) {
        return state(ResourceKind.SEMAPHORE, name);
    }

    Answer<LockState> state(ResourceKind kind, String name) {
        return rpc.ask(LocksGrpc.getLookMethod(), request(kind, name), RetryMode.READ, LockState::of);
    }

    Observation observe(ResourceKind kind, String name, Consumer<LockState> listener) {
        Observation observation = new Observation(rpc, request(kind, name), listener);
        observation.start();
        return observation;
    }

    private static LookRequest request(ResourceKind kind, String name) {
        return LookRequest.newBuilder().setKind(kind).setName(name).build();
    }
}
