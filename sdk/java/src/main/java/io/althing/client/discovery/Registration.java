package io.althing.client.discovery;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.althing.api.v1.DrainInstanceRequest;
import io.althing.api.v1.DrainInstanceResponse;
import io.althing.api.v1.InstanceId;
import io.althing.api.v1.ReportHealthRequest;
import io.althing.api.v1.ServicesGrpc;
import io.althing.api.v1.SetInstanceStateRequest;
import io.althing.client.error.AlthingException;
import io.althing.client.error.ClientClosedException;
import io.althing.client.error.NotFoundException;
import io.althing.client.error.OverloadedException;
import io.althing.client.error.UnavailableException;
import io.althing.client.error.UnknownOutcomeException;
import io.althing.client.lease.Lease;
import io.althing.client.lease.Leases;
import io.althing.client.rpc.Answer;
import io.althing.client.rpc.Rpc;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A service instance that this application has registered. Heartbeats keep it registered. If they
/// fail for a whole TTL, the cluster removes the instance, and the client registers it again as
/// soon as it can, with the same id, state and health. Thread-safe.
///
/// To shut down without failing any calls, call [#drain], finish the running calls, and then call
/// [#close].
public final class Registration implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(Registration.class.getName());
    private static final Duration CLOSE_WAIT = Duration.ofSeconds(2);
    private static final long PAUSE_MIN_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final int DOUBLINGS_MAX = 5;

    /// How long to wait after subscribers have confirmed that they no longer use this instance.
    /// Calls that picked the instance just before can still arrive in this time.
    private static final long CHOSEN_CALLS_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private final Rpc rpc;
    private final Leases leases;
    private final InstanceOptions options;
    private final Consumer<Registration> onClose;
    private final CompletableFuture<Registration> started = new CompletableFuture<>();
    private final AtomicInteger failuresInRow = new AtomicInteger();

    /// Whether a registration request has been sent and has no response yet.
    private volatile boolean isUnderWay;

    /// Guards the fields below. No code waits while it holds this lock.
    private final Object lock = new Object();

    @GuardedBy("lock")
    private ServiceInstance.State state;

    @GuardedBy("lock")
    private @Nullable ReportHealthRequest report;

    @GuardedBy("lock")
    private @Nullable Lease lease;

    @GuardedBy("lock")
    private @Nullable InstanceId id;

    @GuardedBy("lock")
    private boolean isClosed;

    Registration(Rpc rpc, Leases leases, InstanceOptions options, Consumer<Registration> onClose) {
        this.rpc = rpc;
        this.leases = leases;
        this.options = options;
        this.onClose = onClose;
        this.state = options.state();
    }

    /// Registers the instance with a new lease.
    void begin() {
        if (isClosed() || rpc.isClosed()) {
            return;
        }
        leases.grant(options.ttl()).directly((granted, failure) -> {
            if (granted == null) {
                failed(failure);
            } else {
                register(granted);
            }
        });
    }

    private void register(Lease granted) {
        // Start renewing now, because on a busy cluster the registration can take longer than the TTL.
        granted.keepAlive(why -> lost(granted));
        ServiceInstance.State registered = state();
        isUnderWay = true;
        rpc.idempotent(
                        ServicesGrpc.getRegisterMethod(),
                        options.toWire(registered, granted.id()),
                        answer -> answer.getId())
                .directly((registeredId, failure) -> {
                    boolean isKept = registeredId != null && keep(granted, registeredId);
                    isUnderWay = false;
                    if (registeredId == null) {
                        release(granted, failure);
                        failed(failure);
                    } else if (isKept) {
                        failuresInRow.set(0);
                        repeatChanges(registered);
                        started.complete(this);
                        if (!granted.isSafe()) {
                            // The lease expired before the response arrived. lost() ignored the expiry at that
                            // time, so report it again.
                            lost(granted);
                        }
                    } else {
                        granted.revoke();
                    }
                });
    }

    /// Gives up the lease of a failed registration. If the registration may have succeeded after
    /// all, the lease is left to expire, because revoking it would cancel a drain that an operator
    /// has started.
    private void release(Lease granted, @Nullable AlthingException failure) {
        if (failure instanceof UnknownOutcomeException && !isClosed()) {
            granted.abandon();
        } else {
            granted.revoke();
        }
    }

    private boolean keep(Lease granted, InstanceId registeredId) {
        synchronized (lock) {
            if (!isClosed) {
                lease = granted;
                id = registeredId;
            }
            return !isClosed;
        }
    }

    /// Resends what a new registration lacks: a state that changed while the request was in flight,
    /// and the last reported health.
    private void repeatChanges(ServiceInstance.State registered) {
        ServiceInstance.State wanted = state();
        if (wanted != registered) {
            send(wanted);
        }
        ReportHealthRequest last = report();
        if (last != null) {
            send(last);
        }
    }

    private void lost(Lease ended) {
        synchronized (lock) {
            if (isClosed || lease != ended) {
                return;
            }
            lease = null;
        }
        LOG.log(System.Logger.Level.WARNING, "the registration of " + this + " was lost; registering it again");
        begin();
    }

    private void failed(@Nullable AlthingException failure) {
        if (rpc.isClosed()) {
            return;
        }
        boolean isPassing = failure instanceof UnavailableException
                || failure instanceof UnknownOutcomeException
                || failure instanceof OverloadedException
                || failure instanceof NotFoundException;
        if (!isPassing && !started.isDone() && failure != null) {
            started.completeExceptionally(failure);
            onClose.accept(this);
            return;
        }
        int failures = failuresInRow.getAndIncrement();
        if (failures == 0) {
            LOG.log(System.Logger.Level.WARNING, "cannot register " + this + " now: trying again", failure);
        }
        rpc.after(PAUSE_MIN_NANOS << Math.min(failures, DOUBLINGS_MAX), this::begin);
    }

    /// Completes when the instance is registered for the first time. Until then the client keeps
    /// trying while the cluster cannot be reached. Fails if the cluster refuses the registration,
    /// such as with [io.althing.client.error.AccessDeniedException]; then the client gives up.
    public Answer<Registration> started() {
        return new Answer<>(started, rpc.callbacks());
    }

    /// Returns whether the instance is certainly registered.
    public boolean isRegistered() {
        Lease held = lease();
        return held != null && held.isSafe();
    }

    /// Returns whether callers may know the instance, because it is registered or a request to
    /// register it is in flight.
    public boolean mayBeRegistered() {
        return isUnderWay || isRegistered();
    }

    public String service() {
        return options.service();
    }

    public String id() {
        return options.id();
    }

    /// Returns the state that this application last set.
    public ServiceInstance.State state() {
        synchronized (lock) {
            return state;
        }
    }

    /// Sets the instance's state, which tells subscribers whether to call it. The state is kept if
    /// the client registers the instance again. This method cannot override an operator's DRAINING
    /// or DOWN; see [ServiceAdmin#setState].
    public Answer<Boolean> setState(ServiceInstance.State other) {
        synchronized (lock) {
            state = other;
        }
        return started().then(registered -> send(other));
    }

    private Answer<Boolean> send(ServiceInstance.State wanted) {
        SetInstanceStateRequest request = SetInstanceStateRequest.newBuilder()
                .setId(registeredId())
                .setState(ServiceInstance.toWire(wanted))
                .setByOwner(true)
                .build();
        return rpc.idempotent(ServicesGrpc.getSetStateMethod(), request, answer -> true);
    }

    /// Reports this instance's own view of its health. Subscribers do not pick a CRITICAL instance,
    /// as long as another instance is available.
    ///
    /// @param reason an explanation that operators see
    public Answer<Boolean> report(ServiceInstance.Health health, String reason) {
        ReportHealthRequest request = ReportHealthRequest.newBuilder()
                .setHealth(ServiceInstance.toWire(health))
                .setOutput(reason)
                .build();
        synchronized (lock) {
            report = request;
        }
        return started().then(registered -> send(request));
    }

    private Answer<Boolean> send(ReportHealthRequest health) {
        ReportHealthRequest request = health.toBuilder().setId(registeredId()).build();
        return rpc.idempotent(ServicesGrpc.getReportHealthMethod(), request, answer -> true);
    }

    /// Sets the state to DRAINING, so that subscribers stop calling the instance. Completes 500 ms
    /// after all subscribers have confirmed the change, which leaves time for calls that they were
    /// about to send. The instance stays registered.
    ///
    /// If this is the service's last available instance, subscribers confirm the change but keep
    /// calling it, because a [ServiceView] never becomes empty.
    ///
    /// @param atMost how long to wait for the confirmations. If a member is down, the drain takes
    ///     this long.
    /// @return whether all subscribers have confirmed the change
    public Answer<Boolean> drain(Duration atMost) {
        synchronized (lock) {
            state = ServiceInstance.State.DRAINING;
        }
        return started().then(registered -> sendDrain(atMost));
    }

    private Answer<Boolean> sendDrain(Duration atMost) {
        DrainInstanceRequest request = DrainInstanceRequest.newBuilder()
                .setId(registeredId())
                .setWaitMillis(atMost.toMillis())
                .setByOwner(true)
                .build();
        CompletableFuture<Boolean> done = new CompletableFuture<>();
        rpc.waiting(atMost.plus(rpc.timeout()))
                .idempotent(ServicesGrpc.getDrainMethod(), request, DrainInstanceResponse::getConfirmed)
                .directly((confirmed, failure) -> {
                    if (confirmed != null) {
                        rpc.after(CHOSEN_CALLS_NANOS, () -> done.complete(confirmed));
                    } else if (failure != null) {
                        done.completeExceptionally(failure);
                    }
                });
        return new Answer<>(done, rpc.callbacks());
    }

    /// Deregisters the instance, and waits up to 2 seconds for the response. If the request fails,
    /// the instance is removed when its TTL expires.
    @Override
    public void close() {
        Answer<Long> ended = end();
        if (ended != null) {
            try {
                ended.await(CLOSE_WAIT);
            } catch (AlthingException | TimeoutException e) {
                // The instance will be removed when its lease expires.
            }
        }
    }

    /// Closes the registration and revokes its lease. Returns the pending revocation, or null if
    /// there is no lease.
    @Nullable
    Answer<Long> end() {
        Lease held;
        synchronized (lock) {
            isClosed = true;
            held = lease;
            lease = null;
        }
        started.completeExceptionally(new ClientClosedException("the registration was closed", null));
        onClose.accept(this);
        return held == null ? null : held.revoke();
    }

    private boolean isClosed() {
        synchronized (lock) {
            return isClosed;
        }
    }

    private @Nullable Lease lease() {
        synchronized (lock) {
            return lease;
        }
    }

    private @Nullable ReportHealthRequest report() {
        synchronized (lock) {
            return report;
        }
    }

    /// Returns the instance's id including its node. Call this only after the first successful
    /// registration.
    private InstanceId registeredId() {
        synchronized (lock) {
            return id == null ? InstanceId.getDefaultInstance() : id;
        }
    }

    /// Returns the service and the id, such as `orders at 10.0.0.7:8080`.
    @Override
    public String toString() {
        return options.service() + " at " + options.id();
    }
}
