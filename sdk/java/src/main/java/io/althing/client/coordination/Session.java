package io.althing.client.coordination;

import io.althing.api.v1.CloseSessionRequest;
import io.althing.api.v1.SessionsGrpc;
import io.althing.client.error.AlthingException;
import io.althing.client.lease.Lease;
import io.althing.client.log.UserCode;
import io.althing.client.rpc.Answer;
import io.althing.client.rpc.Rpc;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/// A client's session with the cluster, which owns locks and other resources. The client sends
/// three heartbeats per TTL (time to live), and these keep the session and all its resources alive.
/// Their responses also report forced releases.
///
/// A session survives member failures and leader changes. It ends when it is closed, or when no
/// heartbeat succeeds for a whole TTL; all its resources are then lost. As for a [Lease],
/// [#isSafe()] counts from the moment when the last successful heartbeat was sent. Thread-safe.
public final class Session implements AutoCloseable {
    private static final Duration CLOSE_WAIT = Duration.ofSeconds(2);

    private final Rpc rpc;
    private final Lease lease;
    private final Set<Runnable> lossListeners = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean isOver = new AtomicBoolean();
    private final AtomicLong owners = new AtomicLong();

    private final Set<Grant> held = ConcurrentHashMap.newKeySet();

    /// The grants of all sessions of this client.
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

    /// Returns the session's id, which is also the id of its lease.
    public long id() {
        return lease.id();
    }

    /// Returns the time without a heartbeat after which the session expires.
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

    /// Registers a listener that is called once when the session is lost, or immediately if it is
    /// already over. Closing the session does not call registered listeners.
    ///
    /// @return an action that unregisters the listener
    public Runnable onLoss(Runnable listener) {
        lossListeners.add(listener);
        if (isOver.get() && lossListeners.remove(listener)) {
            notifyOfLoss(listener);
        }
        return () -> lossListeners.remove(listener);
    }

    private void notifyOfLoss(Runnable listener) {
        rpc.callbacks().execute(() -> UserCode.run("a listener of a lost session", listener));
    }

    /// Marks the session and all its grants as lost, and notifies the listeners.
    @SuppressWarnings("ModifyCollectionInEnhancedForLoop") // The collection is concurrent.
    void lose() {
        lease.abandon();
        if (isOver.compareAndSet(false, true)) {
            for (Runnable each : lossListeners) {
                if (lossListeners.remove(each)) {
                    notifyOfLoss(each);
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
        return rpc.idempotent(SessionsGrpc.getCloseMethod(), request, answer -> true);
    }

    /// Ends the session like [#end()], and waits up to 2 seconds for the response. If the request
    /// fails, the session expires after its TTL.
    @Override
    public void close() {
        if (isOver.get()) {
            return;
        }
        try {
            end().await(CLOSE_WAIT);
        } catch (AlthingException | TimeoutException e) {
            // The session will expire in the cluster.
        }
    }
}
