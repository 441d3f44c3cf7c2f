package io.althing.node.snapshot;

/// Limits the bandwidth of snapshot transfers. After each chunk, the sender waits as long as that
/// chunk would take at the allowed rate. Not thread-safe.
final class BandwidthLimit {
    private static final int CHUNK_BYTES_MAX = 512 << 10;
    private static final int CHUNK_BYTES_MIN = 4 << 10;
    private static final int CHUNKS_PER_SECOND = 8;

    private final long bytesPerSecond;
    private long freeAtNanos;
    private boolean isStarted;

    /// Creates a limit.
    ///
    /// @param bytesPerSecond the allowed rate; 0 for no limit
    BandwidthLimit(long bytesPerSecond) {
        this.bytesPerSecond = bytesPerSecond;
    }

    /// Returns the size for chunks, which is small enough that several can be sent per second.
    int chunkBytes() {
        return bytesPerSecond == 0
                ? CHUNK_BYTES_MAX
                : Math.clamp(bytesPerSecond / CHUNKS_PER_SECOND, CHUNK_BYTES_MIN, CHUNK_BYTES_MAX);
    }

    /// How long to wait before the next chunk; 0 for no wait.
    long waitNanos(long nowNanos) {
        return isStarted ? Math.max(0, freeAtNanos - nowNanos) : 0;
    }

    void spend(int bytes, long nowNanos) {
        if (bytesPerSecond == 0) {
            return;
        }
        // Unused time is not saved up, as that would allow bursts.
        long fromNanos = waitNanos(nowNanos) > 0 ? freeAtNanos : nowNanos;
        freeAtNanos = fromNanos + (long) (bytes * 1e9 / bytesPerSecond);
        isStarted = true;
    }
}
