package io.althing.server;

import com.sun.management.HotSpotDiagnosticMXBean;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryUsage;
import java.util.Optional;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/// Enlarges the heap once, when the member first has load.
///
/// A member starts with a small heap, because even an idle one touches all of its young generation in the end.
/// Under load, that size doubles the time of collections. The serial collector keeps the young generation at half
/// of the old one, and enlarges the old one to `MinHeapFreeRatio` in a full collection: so this class requests
/// one, with a higher ratio, while little is in the heap. Pages become resident only when they are used.
final class HeapGrowth {
    private static final long OLD_BYTES = 256L << 20;
    private static final long CHECK_MILLIS = 1_000;
    /// An idle member collects about once a minute.
    private static final int BUSY_COLLECTIONS_PER_CHECK = 3;

    private final GarbageCollectorMXBean young;
    private final MemoryPoolMXBean old;
    private final ScheduledExecutorService timers;

    private HeapGrowth(GarbageCollectorMXBean young, MemoryPoolMXBean old, ScheduledExecutorService timers) {
        this.young = young;
        this.old = old;
        this.timers = timers;
    }

    /// Does nothing with another collector.
    static void start(ScheduledExecutorService timers) {
        Optional<GarbageCollectorMXBean> young = ManagementFactory.getGarbageCollectorMXBeans().stream()
                .filter(collector -> collector.getName().equals("Copy"))
                .findAny();
        Optional<MemoryPoolMXBean> old = ManagementFactory.getMemoryPoolMXBeans().stream()
                .filter(pool -> pool.getName().equals("Tenured Gen"))
                .findAny();
        if (young.isPresent() && old.isPresent()) {
            new HeapGrowth(young.get(), old.get(), timers).checkLater();
        }
    }

    private void checkLater() {
        long before = young.getCollectionCount();
        var _ = timers.schedule(
                () -> {
                    if (young.getCollectionCount() - before >= BUSY_COLLECTIONS_PER_CHECK) {
                        grow();
                    } else {
                        checkLater();
                    }
                },
                CHECK_MILLIS,
                TimeUnit.MILLISECONDS);
    }

    private void grow() {
        MemoryUsage usage = old.getUsage();
        long wantedBytes = Math.min(OLD_BYTES, usage.getMax());
        // With more data the heap has grown already, and a full collection would be a long pause.
        if (usage.getCommitted() > wantedBytes / 2) {
            return;
        }
        // This collection tells how much is live. If the old generation is full, it leaves objects in the young one,
        // and the JVM would allocate in the old one from then on: the second collection moves them.
        System.gc();
        long liveBytes =
                ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
        long freePercent = Math.clamp(100 - 100 * liveBytes / wantedBytes, 0, 99);
        var options = ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
        String least = options.getVMOption("MinHeapFreeRatio").getValue();
        // The least ratio must not exceed the greatest one, which stays: later collections need not shrink the heap.
        options.setVMOption("MaxHeapFreeRatio", "100");
        options.setVMOption("MinHeapFreeRatio", Long.toString(freePercent));
        System.gc();
        options.setVMOption("MinHeapFreeRatio", least);
    }
}
