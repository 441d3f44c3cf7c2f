package io.althing.store.data;

/// The table of the limits that a member derives from the size of its heap. No other class of a
/// member asks for that size.
///
/// Each share is an upper limit, and not a reservation. The shares add up to more than the heap, so
/// a member relies on not all of them being full at once. Members can have different heaps, so the
/// result of a command must never depend on a share.
public enum HeapShare {
    /// The cache of the store's pages and values.
    STORE_CACHE(1, 8),
    /// The leases and timers in the store, beyond which requests that add one are refused.
    LEASES_AND_TIMERS(HeapShare.LEASES_AND_TIMERS_PERCENT, 100),
    /// The basis for the maximum number of leases.
    LEASE_COUNT(1, 3),
    /// The watchers of all streams of etcd's API.
    ETCD_WATCHERS(1, 3),
    /// The watches of all ZooKeeper connections.
    ZOOKEEPER_WATCHES(1, 4),
    /// The Kubernetes objects that a member keeps parsed, such as roles and nodes.
    KUBERNETES_PARSED_OBJECTS(1, 3),
    /// The cache of Kubernetes' controllers.
    KUBERNETES_CONTROLLER_CACHE(1, 8),

    /// The writes that wait to be proposed.
    WAITING_WRITES(1, 4),
    /// The requests in one queue of reads or checks.
    ONE_READ_QUEUE(HeapShare.READ_QUEUE_PERCENT, 100),
    /// The data that one read of a feature's state loads.
    ONE_READ(HeapShare.READ_PERCENT, 100),
    /// The number of rows in one list of a reader without a budget, at one row for each 4 KiB of
    /// the heap.
    UNBUDGETED_ROWS(1, 4_096),
    /// The objects that one reconcile of a Kubernetes controller holds at once.
    KUBERNETES_RECONCILE(1, 6),
    /// The Kubernetes requests of one user.
    KUBERNETES_USER_REQUESTS(1, 10),
    /// The parsed requests of the JSON gateway.
    GATEWAY_REQUESTS(1, 8),
    /// The responses in flight, unless a flag sets their limit.
    RESPONSES(1, 4),

    /// The basis for the maximum number of connections.
    CONNECTION_COUNT(1, 1),
    /// What connections may hold beyond the responses, before the largest of them are closed.
    CONNECTIONS_BEYOND_RESPONSES(1, 8),
    /// What one connection may hold beyond the responses.
    ONE_CONNECTION_BEYOND_RESPONSES(1, 32),
    /// The queued requests and unread responses of all ZooKeeper connections.
    ZOOKEEPER_CONNECTIONS(1, 4),
    /// The incomplete gRPC messages. They are in direct memory, whose limit is the heap's size.
    INBOUND_MESSAGES(1, 4),
    /// The incomplete frames of Seata, which are in direct memory too.
    SEATA_FRAMES(1, 8),

    /// The allocation from which the work for a request is cancelled when the heap is nearly full.
    EXPENSIVE_WORK(1, 8);

    @Limit(of = "percentage of a member's heap for leases and timers", beyond = "requests that add one are refused")
    private static final int LEASES_AND_TIMERS_PERCENT = 30;

    @Limit(
            of = "percentage of a member's heap for the requests in one queue of reads or checks",
            beyond = "try later; the last eighth is for users who have few")
    private static final int READ_QUEUE_PERCENT = 6;

    @Limit(of = "percentage of a member's heap that one read of a feature's data may load")
    private static final int READ_PERCENT = 10;

    private final int numerator;
    private final int denominator;

    HeapShare(int numerator, int denominator) {
        this.numerator = numerator;
        this.denominator = denominator;
    }

    /// Returns the size of this share in this process.
    public long bytes() {
        return bytesOf(Runtime.getRuntime().maxMemory());
    }

    /// Returns the size that this share has in a heap of the given size.
    public long bytesOf(long heapBytes) {
        return heapBytes / denominator * numerator;
    }
}
