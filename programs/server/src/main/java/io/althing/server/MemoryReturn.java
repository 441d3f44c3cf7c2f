package io.althing.server;

import com.sun.management.HotSpotDiagnosticMXBean;
import com.sun.management.ThreadMXBean;
import io.althing.store.memory.NativeMemory;
import java.lang.management.ManagementFactory;
import java.util.ArrayDeque;
import java.util.Deque;

/// Returns memory to the operating system after a burst of load. One thread calls [#check] regularly.
///
/// The load is measured as allocation, which covers all protocols and also the work of a follower.
/// When the heap has grown and the load has dropped, the member empties its caches and shrinks the
/// heap. The collector's options are changed only meanwhile, so a busy member keeps its large heap,
/// and an idle member runs no extra collections.
///
/// A member that still serves requests keeps a *working heap* that suits its load, and returns the
/// rest when it becomes idle. In a heap that is barely larger than its data, G1 collects often, and
/// starts a concurrent cycle with two more pauses at most collections.
final class MemoryReturn {
    static final long CHECK_SECONDS = 5;

    /// A burst is over after this many quiet checks in a row.
    static final int QUIET_CHECKS = 6;

    /// G1 needs several cycles to find the garbage, compact the rest, and release the regions.
    static final int SHRINK_CHECKS = 15;

    /// Shrinking ends earlier if it has gained nothing in this many checks, which is longer than a
    /// cycle of G1. Each cycle pauses the member several times, and so raises the p99 of a light load.
    static final int STALLED_CHECKS = 3;

    /// The part by which the heap must get smaller to count as a gain.
    private static final int GAIN_PART = 10;

    /// A check is quiet if the member has allocated at most this part of its peak, and at most
    /// [#QUIET_BYTES_MAX].
    private static final int QUIET_PART = 4;

    private static final long QUIET_BYTES_MAX = CHECK_SECONDS * (32 << 20);
    private static final long IDLE_BYTES_MAX = CHECK_SECONDS * (1 << 20);

    /// A lower peak is no burst.
    private static final long BURST_BYTES_MIN = CHECK_SECONDS * (16 << 20);

    /// A working heap is small enough at this size, plus the allocations of [#WORKING_CHECKS] checks.
    private static final long WORKING_BYTES_MIN = 128 << 20;

    private static final int WORKING_CHECKS = 4;

    /// The free part of a working heap. G1 starts concurrent cycles when 45 % of the heap are in use.
    private static final String WORKING_FREE_PERCENT = "60";

    private static final String IDLE_FREE_PERCENT = "30";

    private static final long FULL_COLLECTION_BYTES_MAX = 512 << 20;

    private final Runnable releaseCaches;
    private final Deque<Runnable> optionResets = new ArrayDeque<>();
    private long allocatedBytes = allocatedBytes();
    private long peakBytes;
    private int quietChecks;
    private long smallestHeapBytes;
    private int stalledChecks;

    /// Whether the last shrinking has left a working heap.
    private boolean awaitsIdleness;

    MemoryReturn(Runnable releaseCaches) {
        this.releaseCaches = releaseCaches;
    }

    void check() {
        long recentBytes = allocatedBytes() - allocatedBytes;
        allocatedBytes += recentBytes;
        peakBytes = Math.max(peakBytes, recentBytes);
        boolean isIdle = recentBytes <= IDLE_BYTES_MAX;
        boolean hasDropped =
                peakBytes >= BURST_BYTES_MIN && recentBytes <= Math.min(peakBytes / QUIET_PART, QUIET_BYTES_MAX);
        boolean isQuiet = hasDropped || (awaitsIdleness && isIdle);
        quietChecks = isQuiet && (quietChecks > 0 || hasHeapGrown()) ? quietChecks + 1 : 0;
        while (!optionResets.isEmpty()) {
            optionResets.pop().run();
        }
        if (quietChecks >= QUIET_CHECKS) {
            shrinkTowards(isIdle ? 0 : WORKING_BYTES_MIN + WORKING_CHECKS * recentBytes);
        }
        // Also under load, because the free pages of the allocator count towards a container's limit.
        if (quietChecks > 0 || !isIdle) {
            NativeMemory.trim();
        }
    }

    /// Begins, continues or ends the shrinking.
    ///
    /// @param workingBytes the size at which a working heap is small enough, or 0 if the member is idle
    private void shrinkTowards(long workingBytes) {
        boolean isFirst = quietChecks == QUIET_CHECKS;
        if (isFirst) {
            releaseCaches.run();
            smallestHeapBytes = heapBytes();
            stalledChecks = 0;
        }
        long totalBytes = Runtime.getRuntime().totalMemory();
        if (totalBytes - totalBytes / GAIN_PART <= workingBytes
                || (!isFirst && hasStalled())
                || quietChecks == QUIET_CHECKS + SHRINK_CHECKS) {
            peakBytes = 0;
            quietChecks = 0;
            awaitsIdleness = workingBytes > 0;
            return;
        }
        setOption("MinHeapFreeRatio", "10");
        setOption("MaxHeapFreeRatio", workingBytes == 0 ? IDLE_FREE_PERCENT : WORKING_FREE_PERCENT);
        // G1 collects concurrently, because a full collection of a large heap could outlast the election timeout.
        // The interval is short, because each young collection restarts it.
        setOption("G1PeriodicGCInterval", "3000");
        if (isFirst
                && options().getVMOption("UseSerialGC").getValue().equals("true")
                && totalBytes <= FULL_COLLECTION_BYTES_MAX) {
            System.gc();
        }
    }

    /// Counts this check as stalled unless the heap has got smaller, and returns whether to give up.
    private boolean hasStalled() {
        long bytes = heapBytes();
        if (bytes < smallestHeapBytes - smallestHeapBytes / GAIN_PART) {
            smallestHeapBytes = bytes;
            stalledChecks = 0;
            return false;
        }
        return ++stalledChecks == STALLED_CHECKS;
    }

    /// Returns the size of the heap plus the use of its old generation. G1 empties old regions for
    /// some time before it releases them, and that is progress too.
    private static long heapBytes() {
        return Runtime.getRuntime().totalMemory()
                + ManagementFactory.getMemoryPoolMXBeans().stream()
                        .filter(pool -> pool.getName().equals("G1 Old Gen"))
                        .mapToLong(pool -> pool.getUsage().getUsed())
                        .sum();
    }

    private void setOption(String name, String value) {
        String before = options().getVMOption(name).getValue();
        options().setVMOption(name, value);
        optionResets.push(() -> options().setVMOption(name, before));
    }

    private static HotSpotDiagnosticMXBean options() {
        return ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
    }

    /// An operator who sets `-Xms` as high as `-Xmx` therefore keeps the caches too.
    private static boolean hasHeapGrown() {
        var heap = ManagementFactory.getMemoryMXBean().getHeapMemoryUsage();
        return heap.getCommitted() > heap.getInit();
    }

    private static long allocatedBytes() {
        return ((ThreadMXBean) ManagementFactory.getThreadMXBean()).getTotalThreadAllocatedBytes();
    }
}
