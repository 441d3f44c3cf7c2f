package io.althing.client.coordination;

import io.althing.api.v1.CancelRequest;
import io.althing.api.v1.Claimant;
import io.althing.api.v1.LocksGrpc;
import io.althing.api.v1.Resource;
import io.althing.client.error.NotHeldException;
import io.althing.client.error.SessionLostException;
import io.althing.client.rpc.Rpc;
import java.util.List;
import java.util.concurrent.TimeUnit;

/// Cancels a claim, which is a request for a lock or another resource. The cluster releases what
/// the claim was granted, removes it from the queue, and rejects it if it arrives later. This class
/// is used for claims whose result is no longer wanted, and for claims that were sent to a second
/// member.
///
/// The cancellation is repeated until the cluster confirms it or the session ends. Otherwise the
/// heartbeat would keep an unused claim alive as long as the process runs.
final class ClaimCancellation {
    private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

    /// The delay of the second cancellation. It is longer than any member keeps a request that it
    /// cannot forward to the leader.
    private static final long LATE_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final Rpc rpc;
    private final Session session;
    private final CancelRequest request;

    ClaimCancellation(Rpc rpc, Session session, Claimant claimant, long request, List<Resource> resources) {
        this.rpc = rpc;
        this.session = session;
        this.request = CancelRequest.newBuilder()
                .setClaimant(claimant)
                .setRequest(request)
                .addAllResources(resources)
                .setGiveBack(true)
                .build();
    }

    /// Sends the cancellation now, and again once no member can still forward the claim. The second
    /// one is needed because the cluster remembers only a limited number of cancellations.
    void begin() {
        send(false);
    }

    private void send(boolean isSecond) {
        if (session.isOver() || rpc.isClosed()) {
            return;
        }
        rpc.idempotent(LocksGrpc.getCancelMethod(), request, answer -> answer).directly((answer, failure) -> {
            if (failure instanceof SessionLostException) {
                session.lose();
            } else if (failure != null && !(failure instanceof NotHeldException)) {
                rpc.after(PAUSE_NANOS, () -> send(isSecond));
            } else if (failure == null && !isSecond) {
                rpc.after(LATE_NANOS, () -> send(true));
            }
        });
    }
}
