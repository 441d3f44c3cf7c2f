package io.althing.protocol.etcd.lock;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.althing.node.Member;
import io.althing.platform.read.ChangeFeed;
import io.althing.platform.read.OwnState;
import io.althing.platform.waiting.CallbackExecutor;
import io.althing.store.auth.Caller;
import io.althing.store.command.CommandResult;
import io.althing.store.command.MemoryBudget;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.data.KeyValue;
import io.althing.store.memory.HeapShare;
import io.althing.store.memory.MemoryLease;
import io.althing.store.watch.KeyEvent;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Tracks the queue of one lock or election for all calls that wait for it on this member. A single
/// watch keeps the queue up to date. A waiter is notified when all keys ahead of its own key are
/// deleted. No further read is needed, because new keys always join at the end.
///
/// The lock of `this` guards all mutable fields. Waiters are notified without holding that lock.
final class EtcdLockQueue implements ChangeFeed.Listener {
    /// A call that waits in the queue.
    interface Waiter {
        Bytes key();

        /// Returns the revision that created the waiter's key.
        long createRevision();

        /// Called when the waiter's key is at the head of the queue.
        ///
        /// @param revision a revision at which the key is at the head, not necessarily the first
        void onHead(long revision);

        /// Called when the waiter's key was deleted.
        void onKeyDeleted();

        /// Called when the keys of the queue do not fit into the member's memory.
        void onQueueTooLarge();
    }

    private final Member member;
    private final CallbackExecutor executor;
    private final KeyRange keys;
    private final MemoryLease memory;
    private final LockQueueOrder order;

    /// Waiters by the create revision of their key.
    @GuardedBy("this")
    private final TreeMap<Long, List<Waiter>> waiting = new TreeMap<>();

    @GuardedBy("this")
    private @Nullable ChangeFeed feed;

    /// The revision up to which [#order] is up to date.
    @GuardedBy("this")
    private long revision;

    @GuardedBy("this")
    private boolean isClosed;

    /// @param payer the caller in whose name the memory for the keys is reserved
    EtcdLockQueue(Member member, CallbackExecutor executor, KeyRange keys, Caller payer) {
        this.member = member;
        this.executor = executor;
        this.keys = keys;
        this.memory = member.memory(HeapShare.WATCHES).open(payer);
        this.order = new LockQueueOrder(memory);
    }

    /// Adds a waiter. It is notified exactly once, during this call or later, unless it leaves
    /// first.
    void join(Waiter waiter) {
        Notifications notifications = new Notifications();
        synchronized (this) {
            waiting.computeIfAbsent(waiter.createRevision(), _ -> new ArrayList<>(1))
                    .add(waiter);
            if (feed == null) {
                reload(notifications);
            } else if (waiter.createRevision() <= revision
                    && order.createRevision(waiter.key()) != waiter.createRevision()) {
                removeWaiters(waiter.createRevision(), waiter.key(), notifications);
            }
            addHead(notifications);
        }
        notifications.deliver();
    }

    synchronized void leave(Waiter waiter) {
        List<Waiter> waiters = waiting.get(waiter.createRevision());
        if (waiters != null && waiters.remove(waiter) && waiters.isEmpty()) {
            waiting.remove(waiter.createRevision());
        }
    }

    /// Reads the whole queue from this member's state. The caller holds the lock.
    @GuardedBy("this")
    private void reload(Notifications notifications) {
        try {
            CommandResult.Range range = OwnState.read(() -> member.store().rangeWithoutValues(keys));
            order.replace(range.pairs());
            revision = range.revision();
        } catch (MemoryBudget.Refused _) {
            refuseAll(notifications);
            return;
        }
        if (!isClosed && feed == null) {
            feed = new ChangeFeed(member.watches(), executor, keys, revision + 1, this);
        }
        for (long createRevision : List.copyOf(waiting.headMap(revision, true).keySet())) {
            for (Waiter waiter : List.copyOf(waiting.getOrDefault(createRevision, List.of()))) {
                if (order.createRevision(waiter.key()) != createRevision) {
                    removeWaiters(createRevision, waiter.key(), notifications);
                }
            }
        }
    }

    @Override
    public void changed(List<KeyEvent> events) {
        Notifications notifications = new Notifications();
        synchronized (this) {
            try {
                events.forEach(event -> onEvent(event, notifications));
            } catch (MemoryBudget.Refused _) {
                refuseAll(notifications);
            }
            addHead(notifications);
        }
        notifications.deliver();
    }

    @Override
    public long restart() {
        Notifications notifications = new Notifications();
        long loaded;
        synchronized (this) {
            reload(notifications);
            addHead(notifications);
            loaded = revision;
        }
        notifications.deliver();
        return loaded;
    }

    @GuardedBy("this")
    private void onEvent(KeyEvent event, Notifications notifications) {
        KeyValue pair = event.pair();
        long createRevision = order.createRevision(pair.key());
        if (event.isDelete()) {
            order.remove(pair.key());
        } else {
            order.put(withoutValue(pair));
        }
        if (createRevision != 0 && order.createRevision(pair.key()) != createRevision) {
            removeWaiters(createRevision, pair.key(), notifications);
        }
        revision = pair.modRevision();
    }

    /// Removes all waiters, because the order is incomplete. The next waiter reads the queue again.
    @GuardedBy("this")
    private void refuseAll(Notifications notifications) {
        unsubscribe();
        order.replace(List.of());
        waiting.values().forEach(notifications.refused::addAll);
        waiting.clear();
    }

    private static KeyValue withoutValue(KeyValue pair) {
        return new KeyValue(
                pair.key(), pair.createRevision(), pair.modRevision(), pair.version(), Bytes.EMPTY, pair.lease());
    }

    /// Removes the waiters of a deleted key.
    @GuardedBy("this")
    private void removeWaiters(long createRevision, Bytes key, Notifications notifications) {
        List<Waiter> waiters = waiting.getOrDefault(createRevision, List.of());
        for (Waiter waiter : List.copyOf(waiters)) {
            if (waiter.key().equals(key)) {
                notifications.deleted.add(waiter);
                leave(waiter);
            }
        }
    }

    @GuardedBy("this")
    private void addHead(Notifications notifications) {
        KeyValue head = order.head();
        if (head == null) {
            return;
        }
        notifications.revision = revision;
        for (Waiter waiter : List.copyOf(waiting.getOrDefault(head.createRevision(), List.of()))) {
            // Check the waiter's own key too. Keys that one transaction created share a create revision, and the
            // event for this waiter's key may not have arrived yet.
            if (order.createRevision(waiter.key()) == waiter.createRevision()) {
                notifications.atHead.add(waiter);
                leave(waiter);
            }
        }
    }

    @GuardedBy("this")
    private void unsubscribe() {
        if (feed != null) {
            feed.close();
            feed = null;
        }
    }

    synchronized void close() {
        isClosed = true;
        memory.close();
        unsubscribe();
    }

    /// Notifications that are delivered after the lock is released.
    private static final class Notifications {
        private final List<Waiter> atHead = new ArrayList<>();
        private final List<Waiter> deleted = new ArrayList<>();
        private final List<Waiter> refused = new ArrayList<>();
        private long revision;

        void deliver() {
            atHead.forEach(waiter -> waiter.onHead(revision));
            deleted.forEach(Waiter::onKeyDeleted);
            refused.forEach(Waiter::onQueueTooLarge);
        }
    }
}
