package io.althing.client.coordination;

import io.althing.api.mapping.StageFailures;
import io.althing.api.v1.AcquireRequest;
import io.althing.api.v1.Claimant;
import io.althing.api.v1.LocksGrpc;
import io.althing.client.error.AlthingException;
import io.althing.client.error.RefusedException;
import io.althing.client.error.SessionLostException;
import io.althing.client.rpc.Answer;
import io.althing.client.rpc.RetryMode;
import io.althing.client.rpc.Rpc;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/// One attempt to acquire a lock, from the request until the lock is granted or the caller gives
/// up. The request is called a *claim*, and its *claimant* is the session and owner name under
/// which it is made.
///
/// A claim with a hold limit can be granted and expire before the member reports the grant, for
/// example after a pause or a partition. This class then requests the lock again under a new
/// claimant.
///
/// No unused claim may remain in the cluster, so a claim is cancelled when its result is no longer
/// wanted. A claim that was resent to a second member is also cancelled after it ends, because the
/// first member may still forward its copy.
public final class Acquisition {
    private static final long FIRST_REQUEST = 1;

    /// The error reason with which the cluster reports that a claim is no longer waiting or held.
    private static final String CANCELLED = "CANCELLED";

    private final Rpc rpc;
    private final Session session;
    private final Claim claim;
    private final CompletableFuture<Optional<Grant>> result = new CompletableFuture<>();
    private final AtomicBoolean isWithdrawn = new AtomicBoolean();
    private volatile Request current;

    Acquisition(Rpc rpc, Session session, Claim claim) {
        this.rpc = rpc;
        this.session = session;
        this.claim = claim;
        this.current = new Request();
    }

    /// Sends the request for the lock.
    ///
    /// @param atMost how long to wait in the queue; zero to not wait
    Answer<Optional<Grant>> start(Duration atMost) {
        current.sendRequest(atMost);
        return new Answer<>(result, rpc.callbacks(), this::withdraw);
    }

    private static boolean isForever(Duration atMost) {
        return atMost.compareTo(Rpc.FOREVER) >= 0;
    }

    /// Requests the lock again after a claim that ended without a grant, if there is time left.
    private void retryWithin(Duration atMost) {
        if (atMost.toMillis() <= 0) {
            result.complete(Optional.empty());
        } else if (!isWithdrawn.get()) {
            Request next = new Request();
            current = next;
            next.sendRequest(atMost);
            if (isWithdrawn.get()) {
                // The caller cancelled while the new request was being created, so cancel the new request too.
                next.claimCancellation.begin();
            }
        }
    }

    private void granted(Grant grant) {
        if (!result.complete(Optional.of(grant))) {
            grant.release();
        }
    }

    private void failed(AlthingException failure) {
        if (failure instanceof SessionLostException) {
            session.lose();
        }
        result.completeExceptionally(failure);
    }

    private void withdraw() {
        if (!isWithdrawn.compareAndSet(false, true)) {
            return;
        }
        if (result.completeExceptionally(new CancellationException("the claim was withdrawn"))) {
            current.claimCancellation.begin();
        } else {
            StageFailures.logFailure(result.thenAccept(granted -> granted.ifPresent(Grant::release)));
        }
    }

    /// One request for the lock. Each request uses a new owner name.
    private final class Request {
        private final Claimant claimant = Claimant.newBuilder()
                .setSession(session.id())
                .setOwner(session.newOwner())
                .build();
        private final ClaimCancellation claimCancellation =
                new ClaimCancellation(rpc, session, claimant, FIRST_REQUEST, claim.resources());
        private volatile boolean wasResent;

        void sendRequest(Duration atMost) {
            boolean isForever = isForever(atMost);
            Rpc waitingRpc = isForever ? rpc.waiting(Rpc.FOREVER) : rpc.waiting(atMost.plus(rpc.timeout()));
            long askedNanos = System.nanoTime();
            boolean mayWaitLong = claim.holdNanos() > 0 && !atMost.isZero();
            GrantClock clock = mayWaitLong ? new GrantClock(rpc, claim, askedNanos).begin() : null;
            waitingRpc
                    .call(
                            LocksGrpc.getAcquireMethod(),
                            claim.toWire(claimant, FIRST_REQUEST, isForever ? -1 : atMost.toMillis()),
                            this::markResent,
                            RetryMode.DEDUPLICATED,
                            answer -> answer)
                    .directly((answer, failure) -> {
                        List<Long> tokens = answer == null ? List.of() : answer.getTokensList();
                        long grantedNanos = clock == null ? askedNanos : clock.stop(tokens);
                        if (answer != null && answer.getAcquired()) {
                            List<ClaimCancellation> duplicateCancellations =
                                    wasResent ? List.of(claimCancellation) : List.of();
                            granted(new Grant(
                                    rpc, session, claim, claimant, tokens, grantedNanos, duplicateCancellations));
                            return;
                        }
                        if (wasResent || isOutcomeUnknown(failure)) {
                            claimCancellation.begin();
                        }
                        if (failure == null || isCancelled(failure)) {
                            retryWithin(isForever ? atMost : atMost.minusNanos(System.nanoTime() - askedNanos));
                        } else {
                            failed(failure);
                        }
                    });
        }

        private AcquireRequest markResent(AcquireRequest unsure) {
            wasResent = true;
            return unsure;
        }

        private boolean isCancelled(AlthingException failure) {
            return failure instanceof RefusedException refused && CANCELLED.equals(refused.reason());
        }

        /// Returns whether the cluster may have granted or queued the request despite this failure.
        private boolean isOutcomeUnknown(@Nullable AlthingException failure) {
            return failure != null
                    && !(failure instanceof RefusedException)
                    && !(failure instanceof SessionLostException);
        }
    }
}
