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
final class MemoryReturn {
    static final long CHECK_SECONDS = 5;

    /// A burst is over after this many quiet checks in a row.
    static final int QUIET_CHECKS = 6;

    /// G1 needs several cycles to find the garbage, compact the rest, and release the regions.
    static final int SHRINK_CHECKS = 15;

    /// A check is quiet if the member has allocated at most this part of its peak, and at most
    /// [#QUIET_BYTES_MAX].
    private static final int QUIET_PART = 4;

    private static final long QUIET_BYTES_MAX = CHECK_SECONDS * (32 << 20);
    private static final long IDLE_BYTES_MAX = CHECK_SECONDS * (1 << 20);

    /// A lower peak is no burst.
    private static final long BURST_BYTES_MIN = CHECK_SECONDS * (16 << 20);

    private static final long FULL_COLLECTION_BYTES_MAX = 512 << 20;

    private final Runnable releaseCaches;
    private final Deque<Runnable> optionResets = new ArrayDeque<>();
    private long allocatedBytes = allocatedBytes();
    private long peakBytes;
    private int quietChecks;

    MemoryReturn(Runnable releaseCaches) {
        this.releaseCaches = releaseCaches;
    }

    void check() {
        long recentBytes = allocatedBytes() - allocatedBytes;
        allocatedBytes += recentBytes;
        peakBytes = Math.max(peakBytes, recentBytes);
        boolean isQuiet = recentBytes <= Math.min(peakBytes / QUIET_PART, QUIET_BYTES_MAX);
        boolean hasBurst = quietChecks > 0 || (peakBytes >= BURST_BYTES_MIN && hasHeapGrown());
        quietChecks = isQuiet && hasBurst ? quietChecks + 1 : 0;
        if (quietChecks == QUIET_CHECKS) {
            releaseCaches.run();
            shrinkHeap();
        } else if (quietChecks == QUIET_CHECKS + SHRINK_CHECKS) {
            peakBytes = 0;
            quietChecks = 0;
        }
        while (quietChecks == 0 && !optionResets.isEmpty()) {
            optionResets.pop().run();
        }
        // Also under load, because the free pages of the allocator count towards a container's limit.
        if (quietChecks > 0 || recentBytes > IDLE_BYTES_MAX) {
            NativeMemory.trim();
        }
    }

    /// G1 collects concurrently, because a full collection of a large heap could outlast the election
    /// timeout. The interval is short, because each young collection restarts it.
    private void shrinkHeap() {
        setOption("MinHeapFreeRatio", "10");
        setOption("MaxHeapFreeRatio", "30");
        setOption("G1PeriodicGCInterval", "3000");
        if (options().getVMOption("UseSerialGC").getValue().equals("true")
                && Runtime.getRuntime().totalMemory() <= FULL_COLLECTION_BYTES_MAX) {
            System.gc();
        }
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
