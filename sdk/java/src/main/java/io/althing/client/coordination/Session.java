package io.althing.client.coordination;

import io.althing.api.v1.CloseSessionRequest;
import io.althing.api.v1.SessionsGrpc;
import io.althing.client.error.AlthingException;
import io.althing.client.lease.Lease;
import io.althing.client.rpc.Answer;
import io.althing.client.rpc.RetryMode;
import io.althing.client.rpc.Rpc;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/// A session, in which locks are held. One heartbeat keeps it and everything in it alive. It
/// survives failures of members and changes of the leader. It ends when it is closed, or when no
/// heartbeat succeeds for its TTL; then everything in it is lost.
///
/// [#isSafe()] works as for a [Lease]: it counts from the moment when the last successful heartbeat
/// was sent. There are three heartbeats per TTL. Their responses also report forced releases.
public final class Session implements AutoCloseable {
    private static final Duration CLOSE_WAIT = Duration.ofSeconds(2);

    private final Rpc rpc;
    private final Lease lease;
    private final Set<Runnable> lossListeners = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean isOver = new AtomicBoolean();
    private final AtomicLong owners = new AtomicLong();

    private final Set<Grant> held = ConcurrentHashMap.newKeySet();

    /// Everything that is held in any session of the client.
    private final Set<Grant> heldInAll;

    private final ForcedReleaseCheck forcedReleaseCheck;

    Session(Rpc rpc, Lease lease, Set<Grant> heldInAll) {
        this.rpc = rpc;
        this.lease = lease;
        this.heldInAll = heldInAll;
        this.forcedReleaseCheck = new ForcedReleaseCheck(rpc, this);
        lease.keepAlive(new Lease.LossListener() {
            @Override
            public void lost(Lease.Loss why) {
                lose();
            }

            @Override
            public void taken(long revision) {
                forcedReleaseCheck.onHeartbeat(revision);
            }
        });
    }

    public long id() {
        return lease.id();
    }

    public Duration ttl() {
        return lease.ttl();
    }

    /// Returns how long the session stays safe without another heartbeat; zero if it is not safe.
    public Duration remaining() {
        return lease.remaining();
    }

    /// Returns whether the session certainly exists at the cluster.
    public boolean isSafe() {
        return lease.isSafe();
    }

    /// Returns whether the session is known to have ended.
    public boolean isOver() {
        return isOver.get();
    }

    /// Calls a listener once when the session is lost, or at once if it is already. Closing the
    /// session is no loss. Returns a task that removes the listener.
    public Runnable onLoss(Runnable listener) {
        lossListeners.add(listener);
        if (isOver.get() && lossListeners.remove(listener)) {
            rpc.callbacks().execute(listener);
        }
        return () -> lossListeners.remove(listener);
    }

    /// A request was refused because the cluster has ended the session.
    void lose() {
        lease.abandon();
        if (isOver.compareAndSet(false, true)) {
            for (Runnable each : lossListeners) {
                if (lossListeners.remove(each)) {
                    rpc.callbacks().execute(each);
                }
            }
            held.forEach(grant -> grant.lose(Loss.SESSION_LOST));
        }
    }

    List<Grant> held() {
        return List.copyOf(held);
    }

    void onGrant(Grant grant) {
        held.add(grant);
        heldInAll.add(grant);
        if (isOver.get()) {
            grant.lose(Loss.SESSION_LOST);
        } else {
            forcedReleaseCheck.onGrant(grant);
        }
    }

    void onRelease(Grant grant) {
        held.remove(grant);
        heldInAll.remove(grant);
    }

    /// Returns an owner name that is unique within this session.
    String newOwner() {
        return Long.toString(owners.incrementAndGet(), Character.MAX_RADIX);
    }

    /// Releases everything that is held in the session, and ends it.
    public Answer<Boolean> end() {
        isOver.set(true);
        lossListeners.clear();
        held().forEach(this::onRelease);
        lease.abandon();
        CloseSessionRequest request =
                CloseSessionRequest.newBuilder().setSession(id()).build();
        return rpc.ask(SessionsGrpc.getCloseMethod(), request, RetryMode.DEDUPLICATED, answer -> true);
    }

    /// Ends it as [#end()] does, and waits a short time for the response. Without one it expires.
    @Override
    public void close() {
        if (isOver.get()) {
            return;
        }
        try {
            end().await(CLOSE_WAIT);
        } catch (AlthingException | TimeoutException e) {
            // It expires at the cluster.
        }
    }
}
