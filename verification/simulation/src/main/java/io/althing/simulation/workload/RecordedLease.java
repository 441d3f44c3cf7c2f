package io.althing.simulation.workload;

import io.althing.store.command.Command;
import io.althing.store.command.KeyCondition;
import io.althing.store.command.RangeQuery;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import java.util.List;

/// Records what the client of a lock knows about its lease: when it was renewed, and when it
/// expired or was released.
public final class RecordedLease {
    public final int client;
    public final long leaseId;
    public final long ttlNanos;
    public final Bytes lock;

    /// The value that this client writes into the lock's key. No other client writes the same
    /// value.
    public final String value;

    private long token;
    private long renewedNanos = Long.MIN_VALUE;
    private long endedNanos = Long.MAX_VALUE;
    private long missedAfterNanos = Long.MAX_VALUE;

    public RecordedLease(int client, long leaseId, long ttlNanos, Bytes lock, String value) {
        this.client = client;
        this.leaseId = leaseId;
        this.ttlNanos = ttlNanos;
        this.lock = lock;
        this.value = value;
    }

    /// Returns the transaction that creates the lock's key, or reads it if it exists.
    public Command tryLock() {
        KeyRange key = KeyRange.single(lock);
        var isFree = new KeyCondition(key, KeyCondition.Target.CREATE, KeyCondition.Relation.EQUAL, 0, Bytes.EMPTY);
        var put = new Command.Put(lock, Bytes.utf8(value), leaseId, true, false, false);
        return new Command.Transaction(List.of(isFree), List.of(put), List.of(RangeQuery.of(key)));
    }

    public void acquired(long revision) {
        token = revision;
    }

    /// Called when a grant or renewal that was sent at `sentNanos` is confirmed.
    public void renewed(long sentNanos) {
        renewedNanos = Math.max(renewedNanos, sentNanos);
    }

    /// Called when the client learns that its lease has expired.
    public void foundExpired(long atNanos) {
        if (missedAfterNanos == Long.MAX_VALUE) {
            missedAfterNanos = atNanos - renewedNanos;
        }
    }

    /// Returns the time from the last confirmed renewal until the client learned that the lease had
    /// expired, or `Long.MAX_VALUE` if it never learned that.
    public long foundExpiredAfterNanos() {
        return missedAfterNanos;
    }

    /// Records that the client began to release the lock at `atNanos`. From then on, the lock may
    /// legally end before its TTL.
    public void ends(long atNanos) {
        endedNanos = Math.min(endedNanos, atNanos);
    }

    /// Returns the fencing token, which is the revision at which the lock's key was created, or 0
    /// if it is unknown.
    public long token() {
        return token;
    }

    public long renewedNanos() {
        return renewedNanos;
    }

    public long endedNanos() {
        return endedNanos;
    }
}
