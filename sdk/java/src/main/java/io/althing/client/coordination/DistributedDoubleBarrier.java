package io.althing.client.coordination;

import io.althing.api.v1.AwaitRequest;
import io.althing.api.v1.LocksGrpc;
import io.althing.api.v1.ResourceKind;
import io.althing.client.rpc.Answer;
import io.althing.client.rpc.Rpc;

/// Lets a fixed number of parties start together and finish together. A party whose session is lost
/// counts as having left.
public final class DistributedDoubleBarrier {
    private final Rpc rpc;
    private final String name;
    private final DistributedLock entry;

    DistributedDoubleBarrier(Rpc rpc, String name, DistributedLock entry) {
        this.rpc = rpc;
        this.name = name;
        this.entry = entry;
    }

    /// Enters, and waits until all parties have entered. If the answer is withdrawn while it waits,
    /// this party leaves again.
    public Answer<Grant> enter() {
        return entry.acquire().then(grant -> until(AwaitRequest.Until.OPEN).map(open -> grant));
    }

    /// Leaves, and waits until all parties have left.
    ///
    /// @param grant returned by [#enter()]
    public Answer<Boolean> leave(Grant grant) {
        return grant.release().then(left -> until(AwaitRequest.Until.FREE));
    }

    private Answer<Boolean> until(AwaitRequest.Until until) {
        AwaitRequest request = AwaitRequest.newBuilder()
                .setKind(ResourceKind.BARRIER)
                .setName(name)
                .setUntil(until)
                .setWaitMillis(-1)
                .build();
        return rpc.waiting(Rpc.FOREVER).read(LocksGrpc.getAwaitMethod(), request, answer -> answer.getReached());
    }
}
