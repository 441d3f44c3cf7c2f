package io.althing.feature.registry.service.nativeapi;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Tracks the subscriptions at this member, and the revisions that their clients have confirmed.
/// Thread-safe.
public final class Subscribers {
    // This object's lock guards this map and the two sets below. Code that holds the lock never waits, and never
    // calls a synchronized method of a subscription.
    @GuardedBy("this")
    private final Map<String, Set<InstanceSubscription>> subscriptions = new HashMap<>();

    /// The services that have lost a subscription since [#takeLost] was last called.
    private final Set<String> lost = new HashSet<>();

    /// The services for which [#allKnow] has returned false. The next confirmation for one of them
    /// triggers `onChange`.
    private final Set<String> awaited = new HashSet<>();

    private volatile Runnable onChange = () -> {};

    /// Sets the task that runs whenever [#takeLost] or [#allKnow] may have a new result.
    void onChange(Runnable task) {
        onChange = task;
    }

    synchronized void add(InstanceSubscription subscription) {
        subscriptions
                .computeIfAbsent(subscription.group(), _ -> new HashSet<>())
                .add(subscription);
    }

    /// Removes a subscription.
    ///
    /// @param isLost whether its client may still be using the list, without receiving further
    ///     changes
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

    /// Records that a subscriber of the service has confirmed a revision.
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

    /// Returns whether all subscribers of a service have confirmed this revision or a later one.
    /// Returns false if the service has lost a subscription that [#takeLost] has not returned yet.
    synchronized boolean allKnow(String service, long revision) {
        if (subscriptions.getOrDefault(service, Set.of()).stream()
                .anyMatch(each -> each.confirmedRevision() < revision)) {
            awaited.add(service);
            return false;
        }
        return !lost.contains(service);
    }

    /// Tells each client that has received nothing since the previous call that its list is still
    /// current.
    void sendProgress() {
        all().forEach(InstanceSubscription::sendProgress);
    }

    private synchronized List<InstanceSubscription> all() {
        return subscriptions.values().stream().flatMap(Set::stream).toList();
    }

    public synchronized int count() {
        return subscriptions.values().stream().mapToInt(Set::size).sum();
    }
}
