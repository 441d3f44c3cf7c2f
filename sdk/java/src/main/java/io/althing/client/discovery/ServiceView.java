package io.althing.client.discovery;

import io.althing.api.v1.InstanceId;
import io.althing.api.v1.ServicesGrpc;
import io.althing.api.v1.SubscribeRequest;
import io.althing.api.v1.SubscribeResponse;
import io.althing.client.error.AlthingException;
import io.althing.client.error.ClientClosedException;
import io.althing.client.error.NotFoundException;
import io.althing.client.error.UnavailableException;
import io.althing.client.log.UserCode;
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

/// A local list of one service's instances, which the cluster keeps up to date. Reading it sends no
/// request.
///
/// **Once the list has instances, it never becomes empty.** If the cluster cannot be reached, or if
/// all instances disappear at once, the view keeps the last available instances. [#age()] returns
/// how old they are.
///
/// With [SubscriptionOptions#datacenters], the view falls back to another data centre while no
/// local instance is available.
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

    /// An immutable snapshot of what the view knows.
    ///
    /// @param wire all instances, in any state
    /// @param sinceNanos for each available instance, the time at which it became available
    /// @param candidates the available instances or, if there are none, the last ones that were
    ///     available
    private record Known(
            SubscribeResponse wire, Map<InstanceId, Long> sinceNanos, List<PickTable.Candidate> candidates) {}

    // One network thread at a time writes these fields.
    private volatile Known known = new Known(SubscribeResponse.getDefaultInstance(), Map.of(), List.of());
    private volatile PickTable table;

    /// Whether any instance can be called now, as far as this client knows. It is written after the
    /// table from which instances are picked.
    private volatile boolean isAvailable;

    private volatile long confirmedNanos = System.nanoTime();
    private volatile long savedNanos = System.nanoTime();
    private volatile @Nullable AlthingException failure;

    ServiceView(Rpc rpc, String service, SubscriptionOptions options, Consumer<ServiceView> onClose) {
        this(rpc, service, "", options, onClose);
    }

    /// Creates a view of one data centre.
    ///
    /// @param datacenter the data centre's name; empty for the local one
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

    /// Returns the view to pick from: this view if it has an available instance, otherwise the
    /// first fallback view that has one, otherwise this view.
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

    /// Completes when the cluster has sent the instances for the first time. Fails if the cluster
    /// rejects the subscription, for example with [io.althing.client.error.AccessDeniedException].
    /// The client keeps retrying even then.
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
            // The start failed, but a later attempt to subscribe has succeeded, so the old failure no longer
            // applies.
            return;
        }
        try {
            started().await(rpc.timeout());
        } catch (TimeoutException e) {
            throw new UnavailableException(
                    "the instances of " + service + " are not known: no member has responded", e);
        }
    }

    /// Returns the instances that [#pick] chooses from. These are the available instances or, if
    /// there are none, the last ones that were available.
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

    /// Returns how long ago the cluster last confirmed the [#instances]. While the cluster is
    /// reachable, the age is below 5 s, unless all instances have disappeared at once. For
    /// instances of another reachable data centre, it is below 20 s.
    public Duration age() {
        return Duration.ofNanos(Math.max(0, System.nanoTime() - current().confirmedNanos));
    }

    /// Returns why the view is not being updated, or an empty result while updates arrive. Either
    /// the cluster cannot be reached, or it rejects the subscription, for example with
    /// [io.althing.client.error.AccessDeniedException]. The client keeps retrying.
    public Optional<AlthingException> failure() {
        return Optional.ofNullable(failure);
    }

    /// Returns the revision of the last change that has been received; 0 for none.
    public long revision() {
        return known.wire().getRevision();
    }

    /// Registers a listener that is called with the current [#instances], and again after each
    /// change. Calls never overlap; changes during a slow call are combined into the next call. A
    /// drain is confirmed only after the listeners have returned.
    ///
    /// @return an action that unregisters the listener
    public Runnable onChange(Consumer<List<ServiceInstance>> listener) {
        sequentialExecutor.execute(() -> {
            listeners.add(listener);
            listener.accept(instances());
        });
        return () -> sequentialExecutor.execute(() -> listeners.remove(listener));
    }

    /// Ends the subscription. The view keeps its last instances. No snapshot is written after this
    /// method returns.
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
                // Use the instance's age only from a complete list. In an incremental update, an old instance may
                // have only just become available.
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
            UserCode.run("a listener of the service " + service, () -> listener.accept(current));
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

    /// Schedules a save of the instances. Without a change, the file is touched once a minute to
    /// record that it is still current.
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
            // If all instances have disappeared, keep the last ones and let their age grow.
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
