package io.althing.client.discovery;

import io.althing.api.v1.InstanceId;
import io.althing.api.v1.ServicesGrpc;
import io.althing.api.v1.SubscribeRequest;
import io.althing.api.v1.SubscribeResponse;
import io.althing.client.error.AlthingException;
import io.althing.client.error.ClientClosedException;
import io.althing.client.error.NotFoundException;
import io.althing.client.error.UnavailableException;
import io.althing.client.rpc.Answer;
import io.althing.client.rpc.ReconnectingStream;
import io.althing.client.rpc.Rpc;
import io.althing.client.rpc.SequentialExecutor;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The instances of one service, kept up to date by the cluster. Reading it costs no request.
///
/// **It never becomes empty.** While the cluster cannot be reached, and when all instances
/// disappear at once, the last available ones stay. [#age()] tells how old they are.
///
/// With [SubscriptionOptions#datacenters] it has the instances of another data centre while none is
/// available here.
///
/// All methods are thread-safe.
public final class ServiceView implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(ServiceView.class.getName());
    private static final long SAVE_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long SAVE_AGAIN_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final int TRIES = 4;

    private final Rpc rpc;
    private final String service;
    private final String datacenter;
    private final List<ServiceView> otherDatacenters;
    private final SubscriptionOptions options;
    private final ReconnectingStream<SubscribeRequest, SubscribeResponse> stream;
    private final SequentialExecutor sequentialExecutor;
    private final CompletableFuture<ServiceView> started = new CompletableFuture<>();
    private final Set<Consumer<List<ServiceInstance>>> listeners = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean isConfirmationDue = new AtomicBoolean();
    private final AtomicBoolean isSaveDue = new AtomicBoolean();
    private final Consumer<ServiceView> onClose;
    private final @Nullable InstancesFile snapshotFile;

    /// @param wire all instances, whatever their state
    /// @param sinceNanos since when they have been available; others are missing
    /// @param candidates the instances that are available, or were last
    private record Known(
            SubscribeResponse wire, Map<InstanceId, Long> sinceNanos, List<PickTable.Candidate> candidates) {}

    // One network thread at a time writes these fields.
    private volatile Known known = new Known(SubscribeResponse.getDefaultInstance(), Map.of(), List.of());
    private volatile PickTable table;

    /// Whether an instance can be called now, as far as this client knows. Set after the table.
    private volatile boolean isAvailable;

    private volatile long confirmedNanos = System.nanoTime();
    private volatile long savedNanos = System.nanoTime();
    private volatile @Nullable AlthingException failure;

    ServiceView(Rpc rpc, String service, SubscriptionOptions options, Consumer<ServiceView> onClose) {
        this(rpc, service, "", options, onClose);
    }

    /// @param datacenter empty for that of the cluster
    private ServiceView(
            Rpc rpc, String service, String datacenter, SubscriptionOptions options, Consumer<ServiceView> onClose) {
        this.datacenter = datacenter;
        this.otherDatacenters = options.datacenters().stream()
                .map(name -> new ServiceView(rpc, service, name, options.in(name), closed -> {}))
                .toList();
        this.rpc = rpc;
        this.service = service;
        this.options = options;
        this.onClose = onClose;
        this.sequentialExecutor = new SequentialExecutor(rpc.callbacks());
        this.table = PickTable.of(List.of(), options, confirmedNanos);
        this.stream = new ReconnectingStream<>(rpc, ServicesGrpc.getSubscribeMethod(), new Changes());
        Path folder = options.snapshots();
        this.snapshotFile = folder == null ? null : new InstancesFile(folder, service);
    }

    ServiceView start() {
        InstancesFile.Saved saved = snapshotFile == null ? null : snapshotFile.read();
        if (saved != null) {
            long savedNanos = System.nanoTime() - saved.age().toNanos();
            apply(saved.instances(), savedNanos);
            confirmedNanos = savedNanos;
        }
        stream.start();
        for (ServiceView other : otherDatacenters) {
            other.start().onChange(instances -> {
                if (!isAvailable) {
                    sequentialExecutor.execute(this::callListeners);
                }
            });
        }
        return this;
    }

    /// Returns this view, or the first other data centre's with an available instance if this one has
    /// none.
    private ServiceView current() {
        if (!isAvailable) {
            for (ServiceView other : otherDatacenters) {
                if (other.isAvailable) {
                    return other;
                }
            }
        }
        return this;
    }

    public String service() {
        return service;
    }

    /// Completes when the cluster has sent the instances. Fails if it refuses to, such as with
    /// [io.althing.client.error.AccessDeniedException]; the client tries again all the same.
    public Answer<ServiceView> started() {
        return new Answer<>(started, rpc.callbacks());
    }

    /// Returns an instance to call. Instances are chosen at random by their weight and zone, and a
    /// new one gets fewer calls while it warms up.
    ///
    /// Before the first list has arrived, this waits for it, at most for the timeout of a request.
    ///
    /// @throws NotFoundException if the service has never had an available instance
    /// @throws UnavailableException if nothing is known because the cluster cannot be reached
    public ServiceInstance pick() {
        if (table.instances().isEmpty() && !otherDatacenters.isEmpty()) {
            awaitStart();
            otherDatacenters.forEach(ServiceView::awaitStart);
        }
        return current().pickHere();
    }

    private ServiceInstance pickHere() {
        PickTable current = table;
        if (current.isOutdated(System.nanoTime())) {
            current = PickTable.of(known.candidates(), options, System.nanoTime());
            table = current;
        }
        if (current.instances().isEmpty()) {
            awaitStart();
            current = table;
            if (current.instances().isEmpty()) {
                throw new NotFoundException("the service " + service + " has no available instance", null);
            }
        }
        return current.pick();
    }

    /// Returns another instance than the one that has just failed, if there is one.
    public ServiceInstance pickOther(ServiceInstance failed) {
        for (int i = 0; i < TRIES; i++) {
            ServiceInstance next = pick();
            if (!isSame(next, failed)) {
                return next;
            }
        }
        return instances().stream()
                .filter(each -> !isSame(each, failed))
                .findFirst()
                .orElse(failed);
    }

    private static boolean isSame(ServiceInstance one, ServiceInstance other) {
        return one.id().equals(other.id()) && one.node().equals(other.node());
    }

    private void awaitStart() {
        if (started.isCompletedExceptionally() && known.wire().getCluster() != 0) {
            // The cluster refused the first attempt, and has accepted a later one.
            return;
        }
        try {
            started().await(rpc.timeout());
        } catch (TimeoutException e) {
            throw new UnavailableException(
                    "the instances of " + service + " are not known: no member has responded", e);
        }
    }

    /// Returns the instances that [#pick] chooses from: those that are available, or were last.
    public List<ServiceInstance> instances() {
        return current().table.instances();
    }

    /// Returns all registered instances of this data centre, also those that are starting, draining, down
    /// or unhealthy.
    public List<ServiceInstance> all() {
        return known.wire().getInstancesList().stream()
                .map(each -> ServiceInstance.of(each, datacenter))
                .toList();
    }

    /// Returns how long ago [#instances] were last confirmed. While the cluster can be reached, this is
    /// less than 5 s, unless all instances have disappeared at once. For those of another data centre it
    /// is less than 20 s while that can be reached, too.
    public Duration age() {
        return Duration.ofNanos(Math.max(0, System.nanoTime() - current().confirmedNanos));
    }

    /// Returns why [#age()] grows: the cluster cannot be reached, or refuses the subscription, such as
    /// with [io.althing.client.error.AccessDeniedException]. The client keeps trying. Empty while the
    /// cluster sends changes.
    public Optional<AlthingException> failure() {
        return Optional.ofNullable(failure);
    }

    /// Returns the revision of the last change that has been received; 0 for none.
    public long revision() {
        return known.wire().getRevision();
    }

    /// Calls a listener with [#instances], now and after each change. Calls come one at a time; if
    /// one takes long, the next has the newest instances. A drained instance stops only after the
    /// listeners have returned. Returns a task that removes the listener.
    public Runnable onChange(Consumer<List<ServiceInstance>> listener) {
        sequentialExecutor.execute(() -> {
            listeners.add(listener);
            listener.accept(instances());
        });
        return () -> sequentialExecutor.execute(() -> listeners.remove(listener));
    }

    /// Ends the subscription. The last instances stay. No snapshot is written after this returns.
    @Override
    public void close() {
        stream.close();
        if (snapshotFile != null) {
            snapshotFile.close();
        }
        otherDatacenters.forEach(ServiceView::close);
        started.completeExceptionally(new ClientClosedException("the subscription was closed", null));
        onClose.accept(this);
    }

    private void apply(SubscribeResponse response, long nowNanos) {
        Map<InstanceId, io.althing.api.v1.ServiceInstance> all = new LinkedHashMap<>();
        if (!response.getComplete()) {
            known.wire()
                    .getInstancesList()
                    .forEach(each -> all.put(each.getInstance().getId(), each));
        }
        response.getRemovedList().forEach(all::remove);
        response.getInstancesList().forEach(each -> all.put(each.getInstance().getId(), each));
        Map<InstanceId, Long> since = new LinkedHashMap<>();
        List<PickTable.Candidate> available = new ArrayList<>();
        all.forEach((id, wire) -> {
            ServiceInstance instance = ServiceInstance.of(wire, datacenter);
            if (instance.isAvailable()) {
                Long before = known.sinceNanos().get(id);
                // One that was registered earlier may have become available only now.
                long age = response.getComplete() ? TimeUnit.MILLISECONDS.toNanos(wire.getAgeMillis()) : 0;
                long sinceNanos = before == null ? nowNanos - age : before;
                since.put(id, sinceNanos);
                available.add(new PickTable.Candidate(instance, sinceNanos));
            }
        });
        SubscribeResponse merged = SubscribeResponse.newBuilder()
                .setRevision(response.getRevision())
                .setCluster(response.getCluster() == 0 ? known.wire().getCluster() : response.getCluster())
                .setComplete(true)
                .addAllInstances(all.values())
                .build();
        known = new Known(merged, since, available.isEmpty() ? known.candidates() : available);
        table = PickTable.of(known.candidates(), options, nowNanos);
        isAvailable = !available.isEmpty();
    }

    private void confirm() {
        isConfirmationDue.set(false);
        long revision = revision();
        callListeners();
        stream.send(SubscribeRequest.newBuilder().setConfirmedRevision(revision).build());
    }

    private void callListeners() {
        List<ServiceInstance> current = instances();
        for (Consumer<List<ServiceInstance>> listener : listeners) {
            try {
                listener.accept(current);
            } catch (RuntimeException e) {
                LOG.log(System.Logger.Level.ERROR, "a listener of the service " + service + " failed", e);
            }
        }
    }

    private void save() {
        isSaveDue.set(false);
        savedNanos = System.nanoTime();
        Known current = known;
        if (snapshotFile != null && !current.sinceNanos().isEmpty()) {
            snapshotFile.write(current.wire());
        }
    }

    /// Saves the instances soon after a change, and once a minute the time at which they are
    /// current.
    private void scheduleSave(boolean isChange) {
        boolean isDue = isChange || System.nanoTime() - savedNanos > SAVE_AGAIN_NANOS;
        if (snapshotFile != null && isDue && isSaveDue.compareAndSet(false, true)) {
            rpc.after(SAVE_NANOS, () -> {
                if (!rpc.isClosed()) {
                    rpc.callbacks().execute(this::save);
                }
            });
        }
    }

    private final class Changes implements ReconnectingStream.Receiver<SubscribeRequest, SubscribeResponse> {
        @Override
        public SubscribeRequest first() {
            SubscribeResponse wire = known.wire();
            return SubscribeRequest.newBuilder()
                    .setService(service)
                    .setDatacenter(datacenter)
                    .setKnownRevision(wire.getRevision())
                    .setKnownCluster(wire.getCluster())
                    .build();
        }

        @Override
        public void received(SubscribeResponse response) {
            long now = System.nanoTime();
            failure = null;
            boolean isChange =
                    response.getComplete() || response.getInstancesCount() > 0 || response.getRemovedCount() > 0;
            if (isChange) {
                apply(response, now);
            }
            // If all have disappeared, the last ones stay, and get older.
            if (!known.sinceNanos().isEmpty() || known.candidates().isEmpty()) {
                confirmedNanos = now - TimeUnit.MILLISECONDS.toNanos(response.getStaleMillis());
            }
            started.complete(ServiceView.this);
            boolean isFirst = response.getCluster() != 0;
            if ((isChange || isFirst) && isConfirmationDue.compareAndSet(false, true)) {
                sequentialExecutor.execute(ServiceView.this::confirm);
            }
            scheduleSave(isChange);
        }

        @Override
        public void interrupted(AlthingException why) {
            failure = why;
        }

        @Override
        public void refused(AlthingException why) {
            AlthingException before = failure;
            boolean isKnown = before != null && before.getClass().equals(why.getClass());
            failure = why;
            if (!started.completeExceptionally(why) && !isKnown) {
                LOG.log(
                        System.Logger.Level.ERROR,
                        "the cluster refuses the subscription to " + service
                                + ": trying again, with the last known instances",
                        why);
            }
        }
    }
}
