package io.althing.server.limit;

import io.althing.node.metrics.LogThrottle;
import io.althing.platform.concurrent.Background;
import io.althing.store.memory.HeapShare;
import io.althing.store.memory.MemoryLease;
import io.althing.store.memory.MemoryPool;
import io.althing.store.memory.MemoryPools;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Collectors;

/// Charges the connections of all ports to two pools: their open calls and received requests to
/// [HeapShare#CONNECTIONS], and their unread responses to [HeapShare#OUTBOUND]. Thread-safe.
///
/// This memory is already in use when it is counted, so it cannot be refused. When a pool is full,
/// the user who holds the most loses a connection: the one with the highest product of held bytes
/// and holding time. Rejecting new connections instead would let one client that does not read lock
/// out all other clients.
public final class ConnectionMemory {
    private static final System.Logger LOG = System.getLogger(ConnectionMemory.class.getName());

    final MemoryPool received;
    final MemoryPool unsent;

    /// The large requests that are still being processed although their connections have closed.
    private final MemoryLease abandoned;

    private final Set<FlowControl> connections = ConcurrentHashMap.newKeySet();
    private final LongAdder closed = new LongAdder();

    private final LogThrottle throttle = new LogThrottle();

    public ConnectionMemory(MemoryPools pools) {
        this.received = pools.get(HeapShare.CONNECTIONS);
        this.unsent = pools.get(HeapShare.OUTBOUND);
        this.abandoned = received.open("");
    }

    /// Returns how many connections have been closed because they held too much memory or their
    /// clients did not read.
    public long closed() {
        return closed.sum();
    }

    void add(FlowControl connection) {
        connections.add(connection);
    }

    void remove(FlowControl connection) {
        connections.remove(connection);
    }

    void abandon(long bytes, CompletableFuture<?> freed) {
        abandoned.hold(bytes);
        Background.logFailure(freed.thenRun(() -> abandoned.release(bytes)));
    }

    /// Closes connections until a pool is within its limit, after a connection has grown in it.
    void grew(FlowControl connection, MemoryPool pool) {
        if (connection.chargedBytes(pool) > pool.bytesMax() / 8 * 7) {
            pool.countRefusal();
            close(connection, "it holds more memory than one connection may");
        }
        if (pool.heldBytes() > pool.bytesMax()) {
            closeUntilWithinLimit(pool);
        }
    }

    /// Is synchronized, so that two event loops do not each close a connection for the same excess.
    private synchronized void closeUntilWithinLimit(MemoryPool pool) {
        while (pool.heldBytes() > pool.bytesMax()) {
            long nowNanos = System.nanoTime();
            var costliest = connectionsOfLargestUser(pool).stream()
                    .max(Comparator.comparingDouble(each -> each.byteNanos(pool, nowNanos)));
            if (costliest.isEmpty()) {
                return;
            }
            pool.countRefusal();
            close(costliest.get(), "connections hold too much memory, and this one has held the most");
        }
    }

    private List<FlowControl> connectionsOfLargestUser(MemoryPool pool) {
        var byUser = connections.stream()
                .filter(each -> each.chargedBytes(pool) > 0)
                .collect(Collectors.groupingBy(FlowControl::owner));
        return byUser.values().stream()
                .max(Comparator.comparingLong(own ->
                        own.stream().mapToLong(each -> each.chargedBytes(pool)).sum()))
                .orElse(List.of());
    }

    void close(FlowControl connection, String reason) {
        long bytes = connection.chargedBytes(received) + connection.chargedBytes(unsent);
        connection.abort();
        closed.increment();
        int suppressed = throttle.admit(reason, System.nanoTime());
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
