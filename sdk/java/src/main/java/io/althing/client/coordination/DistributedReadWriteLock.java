package io.althing.client.coordination;

import io.althing.api.v1.ResourceKind;
import io.althing.client.rpc.Answer;

/// A lock with many concurrent readers or one writer.
public final class DistributedReadWriteLock {
    private final DistributedLock read;
    private final DistributedLock write;
    private final Claim shared;

    DistributedReadWriteLock(DistributedLock read, DistributedLock write, String name) {
        this.read = read;
        this.write = write;
        this.shared = Claim.of(ResourceKind.LOCK, name, 1);
    }

    /// Returns the shared lock for readers.
    public DistributedLock read() {
        return read;
    }

    /// Returns the exclusive lock for a writer.
    public DistributedLock write() {
        return write;
    }

    /// Downgrades a write lock to a read lock, and releases `writer`. No other writer can acquire
    /// the lock in between.
    ///
    /// The cluster does not allow upgrades, because two readers that both upgrade would deadlock.
    public Answer<Grant> downgrade(Grant writer) {
        return writer.share(shared);
    }
}
