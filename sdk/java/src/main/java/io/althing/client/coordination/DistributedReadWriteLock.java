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

    /// The shared lock for readers.
    public DistributedLock read() {
        return read;
    }

    /// The exclusive lock for a writer.
    public DistributedLock write() {
        return write;
    }

    /// Turns the lock of a writer into that of a reader; no other writer can acquire it in between.
    /// This releases `writer`.
    ///
    /// The cluster refuses the opposite direction: two readers that both want to write would wait
    /// for each other.
    public Answer<Grant> downgrade(Grant writer) {
        return writer.share(shared);
    }
}
