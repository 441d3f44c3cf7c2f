package io.althing.client.coordination;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.althing.api.mapping.LocalProcess;
import io.althing.api.v1.OpenSessionRequest;
import io.althing.api.v1.SessionsGrpc;
import io.althing.client.lease.Leases;
import io.althing.client.rpc.Answer;
import io.althing.client.rpc.Rpc;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// Opens sessions. Locks use the client's default session unless the caller specifies another. The
/// default session is opened when it is first needed, and reopened on the next use after it was
/// lost. Thread-safe.
public final class Sessions {
    private final Rpc rpc;
    private final Leases leases;
    private final SessionOptions options;

    /// Guards the field below. No code waits while it holds this lock.
    private final Object lock = new Object();

    @GuardedBy("lock")
    private @Nullable Answer<Session> own;

    /// The grants of all sessions of this client.
    private final Set<Grant> grants = ConcurrentHashMap.newKeySet();

    public Sessions(Rpc rpc, Leases leases, SessionOptions options) {
        this.rpc = rpc;
        this.leases = leases;
        this.options = options;
    }

    /// Opens another session. The caller must close it.
    public Answer<Session> open(SessionOptions wanted) {
        OpenSessionRequest request = OpenSessionRequest.newBuilder()
                .setTtlSeconds(wanted.ttl().toSeconds())
                .setLockDelaySeconds(wanted.lockDelay().toSeconds())
                .setLabel(wanted.label())
                .setHost(LocalProcess.host())
                .setApplication(wanted.application())
                .build();
        long askedNanos = System.nanoTime();
        // A retry is safe. At worst it opens a second session, which is never used and expires.
        return rpc.idempotent(
                SessionsGrpc.getOpenMethod(),
                request,
                answer -> new Session(
                        rpc,
                        leases.held(answer.getSession(), Duration.ofSeconds(answer.getTtlSeconds()), askedNanos),
                        grants));
    }

    /// Returns the client's default session, and opens it first if necessary.
    public Answer<Session> defaultSession() {
        synchronized (lock) {
            Answer<Session> held = own;
            if (held == null || isFailedOrEnded(held)) {
                held = open(options);
                own = held;
            }
            return held;
        }
    }

    /// Returns the client's default session if it is open. Does not open one.
    public Optional<Session> current() {
        Answer<Session> held;
        synchronized (lock) {
            held = own;
        }
        return held == null || isFailedOrEnded(held) ? Optional.empty() : held.now();
    }

    List<Grant> grants() {
        return List.copyOf(grants);
    }

    /// Whether the session could not be opened or has ended.
    private static boolean isFailedOrEnded(Answer<Session> held) {
        return held.isDone() && held.now().map(Session::isOver).orElse(true);
    }

    /// Closes the client's default session, if it is open.
    public void close() {
        Answer<Session> held;
        synchronized (lock) {
            held = own;
        }
        if (held != null) {
            held.now().ifPresent(Session::close);
        }
    }
}
