package io.althing.feature.registry.service.nativeapi;

import io.althing.api.v1.ServiceSubscriber;
import io.althing.feature.registry.state.InstanceChange;
import io.althing.feature.registry.state.RegistryModule;
import io.althing.feature.registry.state.RegistryOperation;
import io.althing.feature.registry.state.RegistryRequest;
import io.althing.feature.registry.state.RegistryView;
import io.althing.feature.registry.state.model.InstanceId;
import io.althing.feature.registry.state.model.InstanceState;
import io.althing.feature.registry.state.model.ServiceInstance;
import io.althing.node.Member;
import io.althing.node.Outcome;
import io.althing.platform.grpc.GrpcErrors;
import io.althing.platform.waiting.CallbackExecutor;
import io.althing.platform.waiting.WatchSubscription;
import io.althing.store.auth.Caller;
import io.althing.store.watch.KeyEvent;
import io.althing.store.watch.StoreWatcher.PollResult;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// The subscriptions at this member. When all subscribers of a service know that one of its instances
/// is draining, this notes it in the registry for this member.
public final class Subscribers implements AutoCloseable {
    /// A client whose connection broke gets the list from another member within this time, if at all.
    private static final long LOST_NANOS = TimeUnit.SECONDS.toNanos(1);

    /// Belongs to the member itself: authentication does not refuse it.
    private static final Caller MEMBER = Caller.of("root");

    /// @param revision of the change to this state
    private record Draining(String service, long revision) {}

    private final Member member;
    private final CallbackExecutor executor;

    // Guarded by this, as all fields below. No code waits or calls a subscription's locked methods
    // while it holds the lock.
    private final Map<String, Set<InstanceSubscription>> subscriptions = new HashMap<>();

    /// When the last subscription of a service was lost.
    private final Map<String, Long> lostNanos = new HashMap<>();

    /// The draining instances that this member has not confirmed.
    private final Map<InstanceId, Draining> draining = new HashMap<>();

    private @Nullable WatchSubscription watch;
    private boolean isStopped;

    Subscribers(Member member, CallbackExecutor executor) {
        this.member = member;
        this.executor = executor;
    }

    synchronized void start() {
        if (isStopped) {
            return;
        }
        var keys = member.store().keys(RegistryModule.NUMBER);
        var registry = new RegistryView(keys);
        draining.clear();
        for (String service : registry.services().keySet()) {
            registry.instances(service).forEach(each -> follow(each.value(), each.changeRevision()));
        }
        watch = new WatchSubscription(
                member.store().watches(RegistryModule.NUMBER),
                executor,
                InstanceChange.range(),
                keys.revision() + 1,
                true,
                this::onEvents);
    }

    private void follow(ServiceInstance instance, long revision) {
        InstanceId id = instance.definition().id();
        if (instance.state() == InstanceState.DRAINING) {
            draining.putIfAbsent(id, new Draining(instance.definition().service(), revision));
        } else {
            draining.remove(id);
        }
    }

    private void onEvents(PollResult result) {
        synchronized (this) {
            if (result instanceof PollResult.Events events) {
                for (KeyEvent event : events.keyEvents()) {
                    InstanceChange change = InstanceChange.of(event);
                    if (change.instance() == null) {
                        draining.remove(change.id());
                    } else {
                        follow(change.instance(), change.revision());
                    }
                }
            } else if (watch != null) {
                watch.close();
                start();
            }
        }
        confirmDrains();
    }

    synchronized void add(InstanceSubscription subscription) {
        subscriptions
                .computeIfAbsent(subscription.group(), _ -> new HashSet<>())
                .add(subscription);
    }

    /// @param isLost whether its client may still use the list, and does not know what changes now
    void remove(InstanceSubscription subscription, boolean isLost) {
        synchronized (this) {
            Set<InstanceSubscription> others = subscriptions.get(subscription.group());
            if (others == null || !others.remove(subscription)) {
                return;
            }
            if (others.isEmpty()) {
                subscriptions.remove(subscription.group());
            }
            if (isLost) {
                lostNanos.put(subscription.group(), System.nanoTime());
            }
        }
        confirmDrains();
    }

    /// A subscriber of the service has confirmed a revision.
    void confirmed(String service) {
        synchronized (this) {
            if (draining.values().stream().noneMatch(each -> each.service().equals(service))) {
                return;
            }
        }
        confirmDrains();
    }

    /// Confirms the draining instances that all subscribers here know.
    private void confirmDrains() {
        List<InstanceId> known = new ArrayList<>();
        synchronized (this) {
            draining.forEach((id, drain) -> {
                if (!isStopped && isKnown(drain)) {
                    known.add(id);
                }
            });
            known.forEach(draining::remove);
        }
        for (InstanceId id : known) {
            var confirmation =
                    new RegistryOperation.ConfirmDrain(id, member.status().memberId());
            member.write(RegistryRequest.of(confirmation).command().onBehalfOf(MEMBER), outcome -> {
                if (outcome instanceof Outcome.Unavailable<?>) {
                    retry(id);
                }
            });
        }
    }

    private boolean isKnown(Draining drain) {
        Long lost = lostNanos.get(drain.service());
        return (lost == null || System.nanoTime() - lost > LOST_NANOS)
                && subscriptions.getOrDefault(drain.service(), Set.of()).stream()
                        .allMatch(each -> each.confirmedRevision() >= drain.revision());
    }

    /// Confirms it with the next [#tick], if it is still draining.
    private synchronized void retry(InstanceId id) {
        var instance = new RegistryView(member.store().keys(RegistryModule.NUMBER)).instance(id);
        if (instance != null) {
            follow(instance.value(), instance.changeRevision());
        }
    }

    /// To be called about once a second.
    void tick() {
        synchronized (this) {
            lostNanos.values().removeIf(lost -> System.nanoTime() - lost > LOST_NANOS);
        }
        confirmDrains();
        all().forEach(InstanceSubscription::sendProgress);
    }

    private synchronized List<InstanceSubscription> all() {
        return subscriptions.values().stream().flatMap(Set::stream).toList();
    }

    public synchronized int count() {
        return subscriptions.values().stream().mapToInt(Set::size).sum();
    }

    /// Returns the subscriptions, ordered by service.
    public synchronized List<ServiceSubscriber> list(int limit) {
        return new TreeMap<>(subscriptions)
                .values().stream()
                        .flatMap(Set::stream)
                        .limit(limit)
                        .map(InstanceSubscription::describe)
                        .toList();
    }

    /// Ends all subscriptions: their clients continue at another member.
    void drain() {
        all().forEach(each -> each.fail(GrpcErrors.serverStopped()));
    }

    @Override
    public synchronized void close() {
        isStopped = true;
        if (watch != null) {
            watch.close();
        }
    }
}
