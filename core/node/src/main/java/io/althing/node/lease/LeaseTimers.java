package io.althing.node.lease;

import io.althing.store.command.GrantedLease;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Tracks the remaining time of all leases, on the leader's monotonic clock. Used on the lease
/// executor only.
///
/// Every member knows the leases, but only the leader measures their time. A new leader gives every
/// lease its full time to live (TTL) again, plus one election timeout. So a lease may last longer
/// than it was granted for, but never shorter.
///
/// Leases with the same TTL are kept in one queue, in the order of their last renewal, which is
/// also the order in which they end. A renewal only moves the lease to the end of its queue, and
/// only the head of each queue must be checked for expiry. So leases that are renewed in time cause
/// no other work, even if there are a million.
///
/// Becoming leader needs no pass over the leases either. Renewals from earlier terms all count as
/// made at the same moment of the new term, which changes no order within a queue. A timer wheel
/// would have to be rebuilt.
final class LeaseTimers {
    /// The maximum number of leases that one command expires. It keeps other writes from waiting
    /// more than a few hundredths of a second.
    private static final int EXPIRY_BATCH_MAX = 250;

    /// An expiry that was proposed and not applied is proposed again after this time.
    private static final long PROPOSE_AGAIN_NANOS = 3_000_000_000L;

    /// The longest time to live, which is more than 60 years. Longer values are capped, so that the
    /// nanoseconds never overflow.
    private static final long TTL_MILLIS_MAX = 2_000_000_000_000L;

    private static final class LeaseTimer {
        final long id;
        final long ttlMillis;

        /// When the lease was granted or last renewed, which is valid only in `term`. While
        /// `isExpiring` is set, it is when the expiry was proposed.
        long fromNanos;

        long term;
        boolean isExpiring;

        LeaseTimer(GrantedLease lease) {
            this.id = lease.id();
            this.ttlMillis = lease.ttl().toMillis();
        }
    }

    /// The leases with the same TTL, in the order of their last renewal.
    private static final class TtlQueue implements Comparable<TtlQueue> {
        final long ttlMillis;
        final LinkedHashMap<Long, LeaseTimer> leases = new LinkedHashMap<>();

        /// No lease of this queue ends before this time. It may be changed only while the queue is
        /// not in [#byDue], which is sorted by it.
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

    /// The queues by their TTL. No queue is empty.
    private final TreeMap<Long, TtlQueue> queues = new TreeMap<>();

    /// The same queues, sorted by the earliest time at which one of their leases can end.
    private final TreeSet<TtlQueue> byDue = new TreeSet<>();

    private final LinkedHashMap<Long, LeaseTimer> proposed = new LinkedHashMap<>();
    private long term;

    /// The earliest time from which a TTL is counted in this term: the moment of becoming leader,
    /// plus one election timeout.
    private long floorNanos;

    LeaseTimers(long electionTimeoutNanos) {
        this.electionTimeoutNanos = electionTimeoutNanos;
    }

    /// Replaces all leases.
    void reset(List<GrantedLease> leases, long nowNanos) {
        lives.clear();
        queues.clear();
        byDue.clear();
        proposed.clear();
        leases.forEach(lease -> granted(lease, nowNanos));
    }

    /// Starts to measure time, because this member now leads `newTerm` and has applied all entries
    /// of earlier terms.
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

    /// Returns the term in which this member measures the time of leases, or 0 if it does not lead.
    long term() {
        return term;
    }

    void granted(GrantedLease lease, long nowNanos) {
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

    /// If the expiry of this lease was proposed, makes it due to be proposed again at once.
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

    /// Returns how long [#takeExpired] will certainly return nothing, unless a lease with a shorter
    /// TTL is granted meanwhile. Returns `Long.MAX_VALUE` if there is nothing to wait for.
    long idleNanos(long nowNanos) {
        if (term == 0) {
            return Long.MAX_VALUE;
        }
        long idleNanos = byDue.isEmpty() ? Long.MAX_VALUE : byDue.first().dueNanos - nowNanos;
        if (!proposed.isEmpty()) {
            idleNanos = Math.min(idleNanos, retryAtNanos(proposed.firstEntry().getValue()) - nowNanos);
        }
        return Math.max(0, idleNanos);
    }

    /// Returns the time at which an expiry that was proposed but not applied is proposed again.
    private static long retryAtNanos(LeaseTimer expiring) {
        return expiring.fromNanos + PROPOSE_AGAIN_NANOS;
    }

    /// Returns the next group of leases whose expiry must be proposed now, or null if there is
    /// none. Call it again until it returns null.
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
            if (retryAtNanos(head) - nowNanos > 0) {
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
