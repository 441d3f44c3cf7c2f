package io.althing.node.lease;

import io.althing.store.Store.Lease;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The remaining time of leases, on the monotonic clock of the leader. Belongs to the lease
/// executor.
///
/// Every member knows the leases; only the leader measures their time. A new leader gives every
/// lease its full time to live again plus one election timeout, so a lease may last longer than it
/// was granted, never shorter.
///
/// Leases of equal TTL are in one queue: a lease that is granted or renewed later ends later, so a
/// renewal moves it to the end, and only the heads are checked, when one of them can be due. So a
/// renewal costs O(1), and a million leases that are renewed in time cost nothing else. Becoming
/// leader costs O(1), too: renewals of earlier terms count as made at the moment of promotion, which
/// changes no order within a queue. A timer wheel would have to be rebuilt.
final class LeaseTimers {
    /// At most so many leases expire in one command, so that other writes wait for some hundredths
    /// of a second at most.
    private static final int EXPIRY_BATCH_MAX = 250;

    /// An expiry that was proposed and not applied is proposed again after this time.
    private static final long PROPOSE_AGAIN_NANOS = 3_000_000_000L;

    /// A longer time to live (more than 60 years) is treated as this one, so that nanoseconds never
    /// overflow.
    private static final long TTL_MILLIS_MAX = 2_000_000_000_000L;

    private static final class LeaseTimer {
        final long id;
        final long ttlMillis;

        /// When it was granted or last renewed; valid only in `term`.
        long fromNanos;

        long term;
        boolean isExpiring;

        LeaseTimer(Lease lease) {
            this.id = lease.id();
            this.ttlMillis = lease.ttl().toMillis();
        }
    }

    /// Leases of equal TTL, the last renewed one at the end.
    private static final class TtlQueue implements Comparable<TtlQueue> {
        final long ttlMillis;
        final LinkedHashMap<Long, LeaseTimer> leases = new LinkedHashMap<>();

        /// None of the leases ends earlier. Changes only while the queue is not in [#byDue].
        long dueNanos;

        TtlQueue(long ttlMillis, long dueNanos) {
            this.ttlMillis = ttlMillis;
            this.dueNanos = dueNanos;
        }

        @Override
        public int compareTo(TtlQueue other) {
            long difference = dueNanos - other.dueNanos;
            return difference == 0 ? Long.compare(ttlMillis, other.ttlMillis) : Long.signum(difference);
        }
    }

    private final long electionTimeoutNanos;
    private final TreeMap<Long, LeaseTimer> lives = new TreeMap<>();

    /// By TTL. None is empty.
    private final TreeMap<Long, TtlQueue> queues = new TreeMap<>();

    /// The same queues, by the time at which their leases can end.
    private final TreeSet<TtlQueue> byDue = new TreeSet<>();

    private final LinkedHashMap<Long, LeaseTimer> proposed = new LinkedHashMap<>();
    private long term;

    /// No lease counts as renewed before this point of `term`.
    private long floorNanos;

    LeaseTimers(long electionTimeoutNanos) {
        this.electionTimeoutNanos = electionTimeoutNanos;
    }

    /// Replaces all leases.
    void reset(List<Lease> leases, long nowNanos) {
        lives.clear();
        queues.clear();
        byDue.clear();
        proposed.clear();
        leases.forEach(lease -> granted(lease, nowNanos));
    }

    /// This member leads `newTerm` and has applied everything of earlier terms.
    void promote(long newTerm, long nowNanos) {
        demote();
        term = newTerm;
        floorNanos = nowNanos + electionTimeoutNanos;
    }

    void demote() {
        term = 0;
        for (LeaseTimer leaseTimer : List.copyOf(proposed.values())) {
            leaseTimer.isExpiring = false;
            enqueue(leaseTimer);
        }
        proposed.clear();
    }

    /// The term for which time is kept, or 0.
    long term() {
        return term;
    }

    void granted(Lease lease, long nowNanos) {
        revoked(lease.id());
        LeaseTimer leaseTimer = new LeaseTimer(lease);
        lives.put(leaseTimer.id, leaseTimer);
        begin(leaseTimer, nowNanos);
    }

    private void begin(LeaseTimer leaseTimer, long nowNanos) {
        leaseTimer.term = term;
        leaseTimer.fromNanos = term != 0 && floorNanos - nowNanos > 0 ? floorNanos : nowNanos;
        enqueue(leaseTimer);
    }

    private void enqueue(LeaseTimer leaseTimer) {
        TtlQueue queue = queues.get(leaseTimer.ttlMillis);
        if (queue == null) {
            queue = new TtlQueue(leaseTimer.ttlMillis, deadlineNanos(leaseTimer));
            queues.put(queue.ttlMillis, queue);
            byDue.add(queue);
        }
        queue.leases.remove(leaseTimer.id);
        queue.leases.put(leaseTimer.id, leaseTimer);
    }

    void revoked(long id) {
        LeaseTimer leaseTimer = lives.remove(id);
        if (leaseTimer == null) {
            return;
        }
        proposed.remove(id);
        TtlQueue queue = queues.get(leaseTimer.ttlMillis);
        if (queue != null) {
            queue.leases.remove(id);
            if (queue.leases.isEmpty()) {
                queues.remove(queue.ttlMillis);
                byDue.remove(queue);
            }
        }
    }

    /// Makes a proposed expiry due again at once, if there is one for this lease.
    void postponed(long id, long nowNanos) {
        LeaseTimer leaseTimer = proposed.get(id);
        if (leaseTimer != null) {
            leaseTimer.fromNanos = nowNanos - PROPOSE_AGAIN_NANOS;
            proposed.putFirst(id, leaseTimer);
        }
    }

    /// Renews a lease. Returns its TTL in seconds, rounded up, or 0 if there is no such lease, its
    /// expiry is proposed already, or this member does not lead.
    long renew(long id, long nowNanos) {
        LeaseTimer leaseTimer = lives.get(id);
        if (leaseTimer == null || leaseTimer.isExpiring || term == 0) {
            return 0;
        }
        begin(leaseTimer, nowNanos);
        return Math.ceilDiv(leaseTimer.ttlMillis, 1_000L);
    }

    /// Returns the remaining time in milliseconds, or -1 if there is no such lease.
    long remainingMillis(long id, long nowNanos) {
        LeaseTimer leaseTimer = lives.get(id);
        return leaseTimer == null ? -1 : Math.max(0, (deadlineNanos(leaseTimer) - nowNanos) / 1_000_000L);
    }

    private long deadlineNanos(LeaseTimer leaseTimer) {
        long fromNanos = leaseTimer.term == term ? leaseTimer.fromNanos : floorNanos;
        return fromNanos + Math.min(leaseTimer.ttlMillis, TTL_MILLIS_MAX) * 1_000_000L;
    }

    /// Returns for how long [#takeExpired] will return nothing, unless a lease with a shorter TTL is
    /// granted; `Long.MAX_VALUE` if there is nothing to wait for.
    long idleNanos(long nowNanos) {
        if (term == 0) {
            return Long.MAX_VALUE;
        }
        long idleNanos = byDue.isEmpty() ? Long.MAX_VALUE : byDue.first().dueNanos - nowNanos;
        if (!proposed.isEmpty()) {
            idleNanos = Math.min(idleNanos, againNanos(proposed.firstEntry().getValue()) - nowNanos);
        }
        return Math.max(0, idleNanos);
    }

    /// When to propose an expiry again.
    private static long againNanos(LeaseTimer expiring) {
        return expiring.fromNanos + PROPOSE_AGAIN_NANOS;
    }

    /// Returns the leases whose expiry is to be proposed now; call again until it returns null.
    @Nullable
    List<Long> takeExpired(long nowNanos) {
        if (term == 0) {
            return null;
        }
        List<LeaseTimer> expired = new ArrayList<>();
        takeUnappliedExpiries(expired, nowNanos);
        while (expired.size() < EXPIRY_BATCH_MAX && !byDue.isEmpty() && byDue.first().dueNanos - nowNanos <= 0) {
            TtlQueue queue = byDue.removeFirst();
            takeHeads(queue.leases, expired, nowNanos);
            if (queue.leases.isEmpty()) {
                queues.remove(queue.ttlMillis);
            } else {
                queue.dueNanos = deadlineNanos(queue.leases.firstEntry().getValue());
                byDue.add(queue);
            }
        }
        for (LeaseTimer leaseTimer : expired) {
            leaseTimer.isExpiring = true;
            leaseTimer.fromNanos = nowNanos;
            proposed.put(leaseTimer.id, leaseTimer);
        }
        return expired.isEmpty()
                ? null
                : expired.stream().map(leaseTimer -> leaseTimer.id).toList();
    }

    private void takeUnappliedExpiries(List<LeaseTimer> expired, long nowNanos) {
        Iterator<LeaseTimer> heads = proposed.values().iterator();
        while (expired.size() < EXPIRY_BATCH_MAX && heads.hasNext()) {
            LeaseTimer head = heads.next();
            if (againNanos(head) - nowNanos > 0) {
                return;
            }
            heads.remove();
            expired.add(head);
        }
    }

    private void takeHeads(LinkedHashMap<Long, LeaseTimer> queue, List<LeaseTimer> expired, long nowNanos) {
        Iterator<LeaseTimer> heads = queue.values().iterator();
        while (expired.size() < EXPIRY_BATCH_MAX && heads.hasNext()) {
            LeaseTimer head = heads.next();
            if (deadlineNanos(head) - nowNanos > 0) {
                return;
            }
            heads.remove();
            expired.add(head);
        }
    }
}
