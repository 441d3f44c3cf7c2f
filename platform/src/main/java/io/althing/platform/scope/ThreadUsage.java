package io.althing.platform.scope;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import java.lang.management.MemoryUsage;
import java.util.List;

/// Measures a thread's processor time and allocation, and how full the heap is. A [WorkScope]
/// decides by these figures whether to cancel its work. Tests override the methods to supply their
/// own figures. Thread-safe.
class ThreadUsage {
    /// Loads the JVM's management classes at the first measurement, and not when a member starts.
    private static final class Beans {
        static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

        /// The pools of the heap without the survivor space, whose figure changes with each minor
        /// collection and so would make an old figure look new.
        static final List<MemoryPoolMXBean> POOLS = ManagementFactory.getMemoryPoolMXBeans().stream()
                .filter(pool ->
                        pool.getType() == MemoryType.HEAP && !pool.getName().contains("Survivor"))
                .toList();
    }

    final ExpensiveTurns expensiveTurns = new ExpensiveTurns();

    long nanoTime() {
        return System.nanoTime();
    }

    void log(System.Logger log, String message) {
        log.log(System.Logger.Level.WARNING, message);
    }

    /// Returns the processor time of the current thread, or always -1 if the JVM cannot measure it.
    long cpuNanos() {
        return Beans.THREADS.isCurrentThreadCpuTimeSupported() ? Beans.THREADS.getCurrentThreadCpuTime() : -1;
    }

    /// Returns the bytes that the current thread has ever allocated, including garbage.
    long allocatedBytes() {
        return Beans.THREADS.getCurrentThreadAllocatedBytes();
    }

    /// Returns what the last garbage collection has left, as a fraction of the space for long-lived
    /// objects. Objects that the collector could not move into that space count too, so the result
    /// can exceed 1.
    double heapFillAfterCollection() {
        long usedBytes = 0;
        long bytesMax = 0;
        for (MemoryPoolMXBean pool : Beans.POOLS) {
            MemoryUsage usage = pool.getCollectionUsage();
            if (usage != null) {
                usedBytes += usage.getUsed();
                bytesMax = Math.max(bytesMax, usage.getMax());
            }
        }
        return bytesMax == 0 ? 0 : (double) usedBytes / bytesMax;
    }
}
