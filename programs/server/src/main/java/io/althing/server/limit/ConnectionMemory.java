package io.althing.server.limit;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.althing.node.metrics.LogThrottle;
import io.althing.platform.concurrent.Background;
import io.althing.store.data.HeapShare;
import java.util.Comparator;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;

/// Limits the total memory that the connections of all ports hold for unread responses, incomplete
/// requests and open calls. Thread-safe.
///
/// When the limit is exceeded, the connection with the highest product of held bytes and holding
/// time is closed. Rejecting new connections instead would let one client that does not read lock
/// out all other clients.
public final class ConnectionMemory {
    private static final System.Logger LOG = System.getLogger(ConnectionMemory.class.getName());

    private final long bytesMax;
    private final long connectionBytesMax;
    private final AtomicLong held = new AtomicLong();

    /// The bytes of large requests that are still being processed although their connections have
    /// closed.
    private final AtomicLong abandoned = new AtomicLong();

    private final Set<FlowControl> connections = ConcurrentHashMap.newKeySet();
    private final LongAdder closed = new LongAdder();

    @GuardedBy("itself")
    private final LogThrottle throttle = new LogThrottle();

    ConnectionMemory(long bytesMax, long connectionBytesMax) {
        this.bytesMax = bytesMax;
        this.connectionBytesMax = connectionBytesMax;
    }

    /// Derives the total limit and the limit per connection from the heap size. Both are higher
    /// than the memory budget for responses, so that this budget takes effect first: it only
    /// rejects a request, and does not close the connection.
    ///
    /// @param responsesBytes the configured memory budget for responses; 0 for the default, which
    ///     is a quarter of the heap
    public static ConnectionMemory ofThisMachine(long responsesBytes) {
        long budgetBytes = Math.max(responsesBytes, HeapShare.RESPONSES.bytes());
        return new ConnectionMemory(
                budgetBytes + HeapShare.CONNECTIONS_BEYOND_RESPONSES.bytes(),
                budgetBytes + HeapShare.ONE_CONNECTION_BEYOND_RESPONSES.bytes());
    }

    public long bytesMax() {
        return bytesMax;
    }

    public long heldBytes() {
        return held.get();
    }

    /// Returns how many connections have been closed because they held too much memory or their
    /// clients did not read.
    public long closed() {
        return closed.sum();
    }

    void add(FlowControl connection) {
        connections.add(connection);
    }

    void remove(FlowControl connection, long bytes) {
        connections.remove(connection);
        held.addAndGet(-bytes);
    }

    void abandon(long bytes, CompletableFuture<?> freed) {
        abandoned.addAndGet(bytes);
        Background.logFailure(freed.thenRun(() -> abandoned.addAndGet(-bytes)));
    }

    /// Closes a connection that is receiving a large request, if that request does not fit next to
    /// the large requests of closed connections. Other connections are left open, because closing
    /// them would not free the memory of those requests.
    void requireMemory(FlowControl connection) {
        long bytes = abandoned.get();
        if (bytes > 0 && bytes + held.get() > bytesMax && connection.chargedBytes() > 0) {
            close(connection, "the long requests of closed connections still hold the memory");
        }
    }

    /// Records a change in the memory that a connection holds, and closes connections until the
    /// limits are met again.
    void changed(FlowControl connection, long addedBytes) {
        held.addAndGet(addedBytes);
        if (connection.chargedBytes() > connectionBytesMax) {
            close(connection, "it holds more memory than one connection may");
        }
        while (addedBytes > 0 && held.get() > bytesMax) {
            long nowNanos = System.nanoTime();
            var costliest = connections.stream().max(Comparator.comparingDouble(each -> each.byteNanos(nowNanos)));
            if (costliest.isEmpty()) {
                return;
            }
            close(costliest.get(), "connections hold too much memory, and this one has held the most");
        }
    }

    void close(FlowControl connection, String reason) {
        long bytes = connection.chargedBytes();
        connection.abort();
        closed.increment();
        int suppressed;
        synchronized (throttle) {
            suppressed = throttle.admit(reason, System.nanoTime());
        }
        if (suppressed >= 0) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "event=connection_closed from={0} held_bytes={1} suppressed={2} reason=\"{3}\"",
                    connection.client(),
                    Long.toString(bytes),
                    Integer.toString(suppressed),
                    reason);
        }
    }
}
