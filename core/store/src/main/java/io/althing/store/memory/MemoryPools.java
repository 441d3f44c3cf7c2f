package io.althing.store.memory;

import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;

/// The memory pools of one member, as [HeapShare] divides them. Thread-safe.
public final class MemoryPools {
    private final List<MemoryPool> pools = new ArrayList<>();

    /// Creates empty pools for the heap of this process.
    public MemoryPools() {
        this(HeapShare.PROCESS);
    }

    /// Creates empty pools for a heap of the given size.
    public MemoryPools(long heapBytes) {
        this(new ProcessMemory(Long.MAX_VALUE, heapBytes));
    }

    private MemoryPools(ProcessMemory process) {
        for (HeapShare share : HeapShare.values()) {
            MemoryPool parent = share.parent() instanceof HeapShare above ? get(above) : null;
            pools.add(new MemoryPool(share, parent, share.bytesOf(process)));
        }
    }

    @SuppressWarnings("EnumOrdinal") // The list is built in the order of the constants.
    public MemoryPool get(HeapShare share) {
        return pools.get(share.ordinal());
    }

    /// Returns all classes and pools. Each class is followed by its pools.
    public List<MemoryPool> all() {
        return List.copyOf(pools);
    }

    /// Sets the function behind [MemoryPool#payerOf] in all pools. It must be cheap.
    public void chargeUsersTo(UnaryOperator<String> payerOfUser) {
        pools.forEach(pool -> pool.chargeUsersTo(payerOfUser));
    }
}
