package io.althing.protocol.dns.answer;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.net.InetAddress;
import java.util.Arrays;

/// Limits how many full responses go to one network over UDP. The sender of a query can forge its
/// address, and the responses, which are longer, would flood the owner of that address. Any thread.
public final class SourceLimits {
    /// Enough for the resolvers of a network, and too few to flood it.
    public static final int PER_SECOND_DEFAULT = 1_000;

    /// Networks share a counter when their hashes are equal.
    private static final int COUNTERS = 1 << 14;

    private static final long SECOND_NANOS = 1_000_000_000;
    private static final int IPV4_BYTES = 4;
    private static final int IPV4_NETWORK_BYTES = 3;
    private static final int IPV6_NETWORK_BYTES = 7;

    private final int perSecond;

    /// So that a sender cannot choose networks that share a counter.
    private final int salt;

    /// Guarded by this, as is [#beginNanos].
    @GuardedBy("this")
    private final int[] counters = new int[COUNTERS];

    @GuardedBy("this")
    private long beginNanos;

    /// @param perSecond most full responses to a network
    /// @param salt random
    public SourceLimits(int perSecond, int salt, long nowNanos) {
        this.perSecond = perSecond;
        this.salt = salt;
        this.beginNanos = nowNanos;
    }

    /// Counts a query, and returns whether its network has had fewer than the limit in this second.
    /// Queries from this machine are not limited: other machines cannot forge its address.
    public synchronized boolean admit(InetAddress source, long nowNanos) {
        if (source.isLoopbackAddress()) {
            return true;
        }
        if (nowNanos - beginNanos >= SECOND_NANOS) {
            Arrays.fill(counters, 0);
            beginNanos = nowNanos;
        }
        return counters[counter(source)]++ < perSecond;
    }

    /// Counts a long response to an admitted query once more for each further packet that it takes,
    /// so that the limit also bounds the bytes.
    public synchronized void countResponse(InetAddress source, int sizeBytes) {
        if (!source.isLoopbackAddress()) {
            counters[counter(source)] += (sizeBytes - 1) / DnsResponder.UNFRAGMENTED_BYTES_MAX;
        }
    }

    private int counter(InetAddress source) {
        byte[] address = source.getAddress();
        int length = address.length == IPV4_BYTES ? IPV4_NETWORK_BYTES : IPV6_NETWORK_BYTES;
        int hash = salt;
        for (int i = 0; i < length; i++) {
            hash = (hash ^ address[i]) * 0x01000193;
        }
        return (hash ^ hash >>> 15) & COUNTERS - 1;
    }
}
