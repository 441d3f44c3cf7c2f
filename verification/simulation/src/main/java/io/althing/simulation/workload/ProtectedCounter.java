package io.althing.simulation.workload;

/// A resource outside the cluster that a lock protects. It is a counter, so two concurrent lock
/// holders lose updates on it. It is kept twice: with and without a check of fencing tokens.
public final class ProtectedCounter {
    private long fenced;
    private long fencedWrites;
    private long greatestToken;
    private long unfenced;
    private long unfencedWrites;

    /// Reads both counters, and returns the step that writes them back plus one. The fenced counter
    /// ignores that write if a holder with a greater token has used it by then.
    public Runnable beginIncrement(long token) {
        greatestToken = Math.max(greatestToken, token);
        long fencedRead = fenced;
        long unfencedRead = unfenced;
        return () -> {
            if (token == greatestToken) {
                fenced = fencedRead + 1;
                fencedWrites++;
            }
            unfenced = unfencedRead + 1;
            unfencedWrites++;
        };
    }

    /// Returns how many updates of the fenced counter were lost, because a holder overwrote them
    /// without having read them.
    public long lostFenced() {
        return fencedWrites - fenced;
    }

    public long lostUnfenced() {
        return unfencedWrites - unfenced;
    }
}
