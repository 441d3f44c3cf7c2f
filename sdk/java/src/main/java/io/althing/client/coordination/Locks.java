package io.althing.client.coordination;

import io.althing.api.v1.LocksGrpc;
import io.althing.api.v1.LookRequest;
import io.althing.api.v1.Resource;
import io.althing.api.v1.ResourceKind;
import io.althing.client.error.AlthingException;
import io.althing.client.rpc.Answer;
import io.althing.client.rpc.Rpc;
import java.util.Collection;
import java.util.List;
import java.util.function.Consumer;

/// Creates handles for locks, semaphores and elections. Creating a handle sends no request. A name
/// has 1 to 1,024 bytes and must not contain a zero byte. Resources of different kinds are
/// independent, even if they have the same name. Thread-safe.
public final class Locks {
    private final Rpc rpc;
    private final Sessions sessions;

    public Locks(Rpc rpc, Sessions sessions) {
        this.rpc = rpc;
        this.sessions = sessions;
    }

    DistributedLock lockFor(Claim claim) {
        return new DistributedLock(rpc, sessions, null, claim);
    }

    /// Returns the exclusive lock with this name.
    public DistributedLock lock(String name) {
        return lockFor(Claim.of(ResourceKind.LOCK, name, 0));
    }

    /// Returns a lock that acquires all the named locks together or none of them. The order of the
    /// names cannot cause a deadlock.
    ///
    /// @param names at most 256 names, without duplicates
    public DistributedLock all(Collection<String> names) {
        List<Resource> resources = names.stream()
                .map(name -> Claim.resource(ResourceKind.LOCK, name, 0))
                .toList();
        return lockFor(Claim.of(resources));
    }

    /// Returns the read-write lock with this name. Its write lock is the same lock as [#lock]
    /// returns.
    public DistributedReadWriteLock readWriteLock(String name) {
        return new DistributedReadWriteLock(lockFor(Claim.of(ResourceKind.LOCK, name, 1)), lock(name), name);
    }

    /// Returns a fixed set of locks, in which the hash of an object selects its lock.
    ///
    /// @param stripes the number of locks, which must be the same in all processes
    public StripedLock striped(String name, int stripes) {
        return new StripedLock(
                stripes,
                index -> lock(name + "/" + index),
                indexes -> all(indexes.stream().map(index -> name + "/" + index).toList()));
    }

    /// Returns the semaphore with this name.
    ///
    /// @param permits the size with which a missing semaphore is created. An existing semaphore
    ///     must have the same size. Pass 0 to use an existing semaphore of any size.
    public DistributedSemaphore semaphore(String name, int permits) {
        if (permits < 0) {
            throw new IllegalArgumentException("the number of permits must not be negative: " + permits);
        }
        return new DistributedSemaphore(rpc, name, count -> lockFor(DistributedSemaphore.claim(name, count, permits)));
    }

    /// Returns a barrier at which a fixed number of parties start together and finish together.
    ///
    /// @param parties the number of parties, which must be the same in all processes
    public DistributedDoubleBarrier doubleBarrier(String name, int parties) {
        if (parties < 1) {
            throw new IllegalArgumentException("a barrier needs at least 1 party, not " + parties);
        }
        Claim place = Claim.of(ResourceKind.BARRIER, name, 1).semaphorePermits(parties);
        return new DistributedDoubleBarrier(rpc, name, lockFor(place));
    }

    /// Returns the leader election with this name.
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
        return rpc.read(LocksGrpc.getLookMethod(), request(kind, name), LockState::of);
    }

    Observation observe(
            ResourceKind kind, String name, Consumer<LockState> listener, Consumer<AlthingException> onEnd) {
        Observation observation = new Observation(rpc, request(kind, name), listener, onEnd);
        observation.start();
        return observation;
    }

    private static LookRequest request(ResourceKind kind, String name) {
        return LookRequest.newBuilder().setKind(kind).setName(name).build();
    }
}
