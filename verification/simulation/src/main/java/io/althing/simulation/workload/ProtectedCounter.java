package io.althing.simulation.workload;

/// A resource outside the cluster that a lock protects. It is a counter, so two concurrent lock
/// holders lose updates on it. It is kept twice: with and without a check of fencing tokens.
public final class ProtectedCounter {
    private long fenced;
    private long fencedWrites;
    private long greatestToken;
    private long unfenced;
    private long unfencedWrites;

    /// Returns the value of the fenced counter, or -1 if a holder with a greater token has already
    /// used it.
    public long readFenced(long token) {
        if (token < greatestToken) {
            return -1;
        }
        greatestToken = token;
        return fenced;
    }

    public void writeFenced(long token, long value) {
        if (token >= greatestToken) {
            greatestToken = token;
            fenced = value;
            fencedWrites++;
        }
    }

    public long readUnfenced() {
        return unfenced;
    }

    public void writeUnfenced(long value) {
        unfenced = value;
        unfencedWrites++;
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
