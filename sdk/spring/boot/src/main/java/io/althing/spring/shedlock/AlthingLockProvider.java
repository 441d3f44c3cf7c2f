package io.althing.spring.shedlock;

import io.althing.client.Althing;
import io.althing.client.error.NotFoundException;
import io.althing.client.error.UnknownOutcomeException;
import io.althing.client.kv.Bytes;
import io.althing.client.kv.Condition;
import io.althing.client.kv.Put;
import io.althing.client.kv.Result;
import io.althing.client.kv.Transaction;
import io.althing.client.lease.Lease;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import net.javacrumbs.shedlock.core.ExtensibleLockProvider;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;

/// Stores ShedLock's locks as keys in the cluster, each with its own lease.
///
/// A key exists while its lock is held. Its lease lasts for `lockAtMostFor`, even if the process
/// exits. ShedLock's users expect this, and a session lock would be released sooner. The cluster
/// measures that time, so the applications' clocks do not matter. The time is rounded up to whole
/// seconds and to the servers' minimum TTL, 2 s by default, and it restarts when the cluster elects
/// a new leader. `lockAtLeastFor` is exact as long as the process runs.
///
/// As with every lock that expires, a job that takes longer than `lockAtMostFor` may run twice.
public final class AlthingLockProvider implements ExtensibleLockProvider {
    private final Althing althing;
    private final String prefix;
    private final String label;

    /// Creates the provider.
    ///
    /// @param prefix the prefix of the locks' keys
    /// @param label the text in the keys' values that shows operators who holds a lock
    public AlthingLockProvider(Althing althing, String prefix, String label) {
        this.althing = althing;
        this.prefix = prefix;
        this.label = label;
    }

    @Override
    public Optional<SimpleLock> lock(LockConfiguration configuration) {
        Bytes key = Bytes.of(prefix + configuration.getName());
        if (althing.kv().get(key).await().isPresent()) {
            return Optional.empty();
        }
        Bytes mark = Bytes.of(label + " " + UUID.randomUUID());
        Optional<Lease> lease = put(Condition.absent(key), key, mark, configuration.getLockAtMostFor());
        return lease.map(taken -> new KeyLock(this, configuration, key, mark, taken));
    }

    /// Writes a key with a new lease if the condition holds. Returns the lease if it did.
    private Optional<Lease> put(Condition condition, Bytes key, Bytes mark, Duration time) {
        Lease lease = althing.leases().grant(wholeSeconds(time)).await();
        boolean isPut = false;
        try {
            Transaction put = Transaction.when(condition).then(Put.of(key, mark).withLease(lease.id()));
            isPut = commit(put, key, mark, lease);
        } finally {
            if (!isPut) {
                // Revoke the lease. That also prevents a delayed write of the key from taking effect.
                althing.leases().revoke(lease.id());
            }
        }
        return isPut ? Optional.of(lease) : Optional.empty();
    }

    private boolean commit(Transaction put, Bytes key, Bytes mark, Lease lease) {
        try {
            Result.Committed committed = althing.kv().commit(put).await();
            return committed.isHeld();
        } catch (UnknownOutcomeException e) {
            boolean isThere = althing.kv()
                    .get(key)
                    .await()
                    .filter(found -> found.value().equals(mark) && found.lease() == lease.id())
                    .isPresent();
            if (!isThere) {
                throw e;
            }
            return true;
        }
    }

    private static Duration wholeSeconds(Duration time) {
        return Duration.ofSeconds(Math.max(time.plusSeconds(1).minusNanos(1).toSeconds(), 1));
    }

    /// Moves a held lock to a new lease with the new time limits. Returns an empty result if the
    /// lock has expired.
    Optional<KeyLock> extend(KeyLock lock, LockConfiguration configuration) {
        Optional<Lease> longer = put(
                Condition.valueIs(lock.key(), lock.mark()), lock.key(), lock.mark(), configuration.getLockAtMostFor());
        longer.ifPresent(lease -> althing.leases().revoke(lock.lease().id()));
        return longer.map(lease -> new KeyLock(this, configuration, lock.key(), lock.mark(), lease));
    }

    /// Releases the lock, either now or after the given time. If the lock has already expired, this
    /// has no effect, because another holder's key has another lease. An interrupted thread also
    /// releases the lock, and keeps its interrupt flag.
    void end(KeyLock lock, Duration after) {
        boolean isInterrupted = Thread.interrupted();
        try {
            endNow(lock, after);
        } finally {
            if (isInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private void endNow(KeyLock lock, Duration after) {
        if (after.isNegative() || after.isZero()) {
            revoke(lock.lease());
            return;
        }
        // Move the key to a shorter lease, which releases the lock even if this process exits first.
        Condition isUnchanged = Condition.valueIs(lock.key(), lock.mark());
        put(isUnchanged, lock.key(), lock.mark(), after).ifPresent(lease -> {
            althing.leases().revoke(lock.lease().id());
            CompletableFuture.delayedExecutor(after.toNanos(), TimeUnit.NANOSECONDS)
                    .execute(() -> althing.leases().revoke(lease.id()));
        });
    }

    private void revoke(Lease lease) {
        try {
            lease.revoke().await();
        } catch (NotFoundException e) {
            // The lease has expired.
        }
    }
}
