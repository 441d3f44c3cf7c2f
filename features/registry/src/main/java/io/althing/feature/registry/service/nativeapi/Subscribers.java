package io.althing.feature.registry.service.nativeapi;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.althing.api.v1.ServiceSubscriber;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/// The subscriptions at this member, and what their clients know. Any thread.
public final class Subscribers {
    // Guarded by this, as the two sets. No code waits or calls a subscription's locked methods while it
    // holds the lock.
    @GuardedBy("this")
    private final Map<String, Set<InstanceSubscription>> subscriptions = new HashMap<>();

    /// The services that have lost a subscription since [#takeLost].
    private final Set<String> lost = new HashSet<>();

    /// The services for which [#allKnow] has returned false since their last change.
    private final Set<String> awaited = new HashSet<>();

    private volatile Runnable onChange = () -> {};

    /// Runs a task whenever [#takeLost] or [#allKnow] may have a new result.
    void onChange(Runnable task) {
        onChange = task;
    }

    synchronized void add(InstanceSubscription subscription) {
        subscriptions
                .computeIfAbsent(subscription.group(), _ -> new HashSet<>())
                .add(subscription);
    }

    /// @param isLost whether its client may still use the list, and does not know what changes now
    synchronized void remove(InstanceSubscription subscription, boolean isLost) {
        Set<InstanceSubscription> others = subscriptions.get(subscription.group());
        if (others == null || !others.remove(subscription)) {
            return;
        }
        if (others.isEmpty()) {
            subscriptions.remove(subscription.group());
        }
        if (isLost) {
            lost.add(subscription.group());
        }
        awaited.remove(subscription.group());
        onChange.run();
    }

    /// A subscriber of the service has confirmed a revision.
    synchronized void confirmed(String service) {
        if (awaited.remove(service)) {
            onChange.run();
        }
    }

    /// Returns the services that have lost a subscription since the last call.
    synchronized List<String> takeLost() {
        List<String> taken = List.copyOf(lost);
        lost.clear();
        return taken;
    }

    /// Returns whether all subscribers of a service use the state of a revision, or a later one.
    synchronized boolean allKnow(String service, long revision) {
        if (subscriptions.getOrDefault(service, Set.of()).stream()
                .anyMatch(each -> each.confirmedRevision() < revision)) {
            awaited.add(service);
            return false;
        }
        return !lost.contains(service);
    }

    /// Tells the clients that have got nothing since the last call that their lists are current.
    void sendProgress() {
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
}
