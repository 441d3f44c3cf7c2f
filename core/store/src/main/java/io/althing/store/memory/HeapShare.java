package io.althing.store.memory;

import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// Divides the memory of a member. No other class of a member asks for the size of the heap.
///
/// The heap is divided into *classes*, whose shares add up to less than the heap. The rest is for
/// the program itself, for the command that is being applied, and for the garbage collector. Each
/// class has *pools*. The shares of these pools may add up to more than the class, because the
/// class also limits their sum.
public enum HeapShare {
    /// Data that can be read from the disk again.
    CACHES(null, 19),
    /// The pages and values of the store.
    STORE_CACHE(CACHES, 12.5),
    /// The parsed objects of Kubernetes' controllers.
    KUBERNETES_CACHE(CACHES, 3.5),
    /// The recent changes that are kept for watchers.
    WATCH_HISTORY(CACHES, 3),

    /// What stays in memory until a client removes it.
    RESIDENT(null, 18),
    /// The leases of clients and the timers of features.
    LEASES(RESIDENT, 18),
    /// The watches, subscriptions, lock queues and sessions that protocols keep for their clients.
    WATCHES(RESIDENT, 18),
    /// The Kubernetes objects that a member keeps parsed, such as roles and nodes.
    KUBERNETES_OBJECTS(RESIDENT, 18),

    /// Requests in progress.
    REQUESTS(null, 27),
    /// Responses, from before their data is read until they are sent.
    ANSWERS(REQUESTS, 25),
    /// Parsed requests that wait or run.
    WORK(REQUESTS, 17),
    /// Writes that wait to be proposed.
    WRITES(REQUESTS, 10),

    /// The connections of clients.
    CLIENTS(null, 18),
    /// Open connections, with their calls and the requests that they have received.
    CONNECTIONS(CLIENTS, 18),

    /// The replicated log.
    LOG(null, 6),
    /// Entries that are not committed yet, or that are kept for members which are behind.
    ENTRIES(LOG, 4),
    /// Messages and large values that the leader holds back.
    BULK(LOG, 2),

    /// What a member records about its clients.
    RECORDS(null, 1.5),
    /// The record of who uses what.
    ACTIVITY(RECORDS, 1.5),

    /// Network buffers. They are not in the heap but in direct memory, whose limit is the size of
    /// the heap.
    DIRECT(null, 62.5),
    /// The gRPC messages that are being received, and the requests of open unary calls.
    INBOUND(DIRECT, 25),
    /// The bytes that clients have not read yet.
    OUTBOUND(DIRECT, 37.5);

    /// The smallest supported heap. The limits for applying a command are the same on all members,
    /// so they cannot shrink with the heap.
    public static final long SUPPORTED_HEAP_BYTES_MIN = 512L << 20;

    /// The memory of this process.
    public static final ProcessMemory PROCESS =
            ProcessMemory.withHeap(Runtime.getRuntime().maxMemory());

    private final @Nullable HeapShare parent;
    private final double percent;

    HeapShare(@Nullable HeapShare parent, double percent) {
        this.parent = parent;
        this.percent = percent;
    }

    /// Returns whether the heap of this process is large enough. Some collectors report up to an
    /// eighth less than the configured size.
    public static boolean isHeapSupported() {
        return PROCESS.heapBytes() >= SUPPORTED_HEAP_BYTES_MIN / 8 * 7;
    }

    /// Returns the class of this pool, or null if this share is a class.
    public @Nullable HeapShare parent() {
        return parent;
    }

    /// Returns the name of this share in metrics.
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    /// Returns the size of this share in this process.
    public long bytes() {
        return bytesOf(PROCESS);
    }

    /// Returns the size of this share in a process. If its memory is short, the network buffers
    /// shrink until a sixth of their budget is left for other members and for the allocator.
    /// Responses shrink with them, because they are copied into these buffers.
    long bytesOf(ProcessMemory process) {
        boolean needsBuffers = this == DIRECT || parent == DIRECT || this == ANSWERS;
        return bytesOf(Math.min(process.heapBytes(), needsBuffers ? process.networkBytes() / 3 * 4 : Long.MAX_VALUE));
    }

    /// Returns the size that this share has in a heap of the given size.
    public long bytesOf(long heapBytes) {
        return (long) (heapBytes * percent / 100);
    }
}
