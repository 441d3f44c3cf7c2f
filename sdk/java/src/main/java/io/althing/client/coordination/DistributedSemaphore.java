package io.althing.client.coordination;

import io.althing.api.v1.LocksGrpc;
import io.althing.api.v1.ResizeRequest;
import io.althing.api.v1.ResourceKind;
import io.althing.client.rpc.Answer;
import io.althing.client.rpc.Rpc;
import java.time.Duration;
import java.util.Optional;
import java.util.function.IntFunction;

/// A semaphore whose permits are shared by all clients. Use `permits(n).holdAtMost(…)` to have
/// permits released automatically after a time.
public final class DistributedSemaphore {
    private final Rpc rpc;
    private final String name;
    private final IntFunction<DistributedLock> taking;

    DistributedSemaphore(Rpc rpc, String name, IntFunction<DistributedLock> taking) {
        this.rpc = rpc;
        this.name = name;
        this.taking = taking;
    }

    /// Returns a lock that acquires `count` permits together. All options of a lock apply.
    public DistributedLock permits(int count) {
        if (count < 1) {
            throw new IllegalArgumentException("the number of permits must be at least 1, not " + count);
        }
        return taking.apply(count);
    }

    /// Waits for one permit.
    public Answer<Grant> acquire() {
        return permits(1).acquire();
    }

    /// Waits for one permit, at most for `atMost`; completes with an empty result on timeout.
    public Answer<Optional<Grant>> tryAcquire(Duration atMost) {
        return permits(1).tryAcquire(atMost);
    }

    /// Changes the number of permits. Permits in use beyond the new number stay valid until they
    /// are released.
    public Answer<Long> resize(int permits) {
        if (permits < 1) {
            throw new IllegalArgumentException("the number of permits must be at least 1, not " + permits);
        }
        return setPermits(permits);
    }

    /// Deletes the semaphore. The cluster refuses that while it has holders or waiting requests. A
    /// semaphore stays until it is deleted, so call this for a name that is used only for a while.
    public Answer<Long> delete() {
        return setPermits(0);
    }

    private Answer<Long> setPermits(int permits) {
        ResizeRequest request = ResizeRequest.newBuilder()
                .setSemaphore(name)
                .setPermits(permits)
                .build();
        return rpc.idempotent(LocksGrpc.getResizeMethod(), request, answer -> answer.getRevision());
    }

    static Claim claim(String name, int permits, int initially) {
        return Claim.of(ResourceKind.SEMAPHORE, name, permits).semaphorePermits(initially);
    }
}
