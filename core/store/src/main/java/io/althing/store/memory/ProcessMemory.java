package io.althing.store.memory;

import com.sun.management.OperatingSystemMXBean;
import java.lang.management.ManagementFactory;

/// Divides the memory of a member's container or machine, so that the kernel need not kill the
/// member. The heap and the JVM come first. The store and the network buffers share the rest.
///
/// The JVM cannot change its maximum heap, so `default-heap.sh` chooses a heap that fits beforehand.
public record ProcessMemory(long limitBytes, long heapBytes) {
    /// Classes, compiled code, the compilers' arenas and thread stacks, with all protocols in use.
    private static final long JVM_BYTES = 250L << 20;

    /// The tables of the garbage collector take this part of the heap's size.
    private static final int COLLECTOR_PART = 24;

    /// The store and the network get this much even if it does not fit.
    private static final long REST_BYTES_MIN = 90L << 20;

    /// Returns the budget of this process with a heap of the given size.
    static ProcessMemory withHeap(long heapBytes) {
        var system = (OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();
        return new ProcessMemory(system.getTotalMemorySize(), heapBytes);
    }

    /// Returns the smallest limit into which a member with this heap fits.
    public long neededBytes() {
        return heapBytes + heapBytes / COLLECTOR_PART + JVM_BYTES + REST_BYTES_MIN;
    }

    /// Returns the memory for RocksDB.
    public long storeBytes() {
        return restBytes() / 3;
    }

    /// Returns the memory for network buffers.
    long networkBytes() {
        return restBytes() - storeBytes();
    }

    private long restBytes() {
        return REST_BYTES_MIN + Math.max(0, limitBytes - neededBytes());
    }
}
