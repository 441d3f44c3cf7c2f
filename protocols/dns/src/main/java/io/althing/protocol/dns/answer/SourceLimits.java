package io.althing.protocol.dns.answer;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.net.InetAddress;
import java.util.Arrays;

/// Limits how many full responses per second go to one network over UDP. The sender of a query can
/// forge its address, and the larger responses would then flood the real owner of that address.
/// Thread-safe.
public final class SourceLimits {
    /// The default limit of responses per second. It is enough for the resolvers of a network, and
    /// too low to flood the network.
    public static final int PER_SECOND_DEFAULT = 1_000;

    /// The number of counters. Networks with the same hash share a counter.
    private static final int COUNTERS = 1 << 14;

    private static final long SECOND_NANOS = 1_000_000_000;
    private static final int IPV4_BYTES = 4;
    private static final int IPV4_NETWORK_BYTES = 3;
    private static final int IPV6_NETWORK_BYTES = 7;

    private final int perSecond;

    /// Randomizes the hash, so that an attacker cannot choose networks that share a counter.
    private final int salt;

    /// The counts of the current second. This array and [#beginNanos] are guarded by `this`.
    @GuardedBy("this")
    private final int[] counters = new int[COUNTERS];

    @GuardedBy("this")
    private long beginNanos;

    /// @param perSecond the most full responses per second to one network
    /// @param salt a random number
    public SourceLimits(int perSecond, int salt, long nowNanos) {
        this.perSecond = perSecond;
        this.salt = salt;
        this.beginNanos = nowNanos;
    }

    /// Counts a query, and returns whether its network is still below the limit for this second.
    /// Queries from a loopback address are not limited, because other machines cannot forge such an
    /// address.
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

    /// Charges a large response once more for each additional packet that it needs, so that the
    /// limit also bounds the bytes.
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
