package io.althing.server;

import com.sun.management.HotSpotDiagnosticMXBean;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryUsage;
import java.util.Optional;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/// Enlarges the Java heap when a member with the serial collector comes under load. G1 does that
/// by itself. [MemoryReturn] shrinks the heap again.
///
/// A member starts with a small heap, because even an idle member eventually touches every page of
/// its young generation. Under load, the small heap doubles the time spent in garbage collection.
///
/// The serial collector keeps the young generation at half the size of the old generation. In a
/// full collection, it enlarges the old generation until `MinHeapFreeRatio` percent are free. This
/// class therefore raises that ratio and requests a full collection while the heap still holds
/// little data. The new pages become resident only when they are used.
record HeapGrowth(GarbageCollectorMXBean young, MemoryPoolMXBean old, ScheduledExecutorService timers) {
    private static final long OLD_BYTES = 256L << 20;
    private static final long CHECK_MILLIS = 1_000;
    /// The member counts as busy if it has this many young collections between two checks. An idle
    /// member has about one a minute.
    private static final int BUSY_COLLECTIONS_PER_CHECK = 3;

    /// Starts watching for load. Does nothing unless the JVM uses the serial collector.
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
                    }
                    checkLater();
                },
                CHECK_MILLIS,
                TimeUnit.MILLISECONDS);
    }

    private void grow() {
        MemoryUsage usage = old.getUsage();
        long wantedBytes = Math.min(OLD_BYTES, usage.getMax());
        // Do nothing if the heap has already grown by itself. It then holds more data, and a full collection would
        // cause a long pause.
        if (usage.getCommitted() > wantedBytes / 2) {
            return;
        }
        // The first collection measures the live data. If the old generation is full, it leaves objects in the
        // young generation, and the JVM would allocate in the old generation from then on. The second collection,
        // below, moves those objects.
        System.gc();
        // The current usage would include the garbage that other threads have created since the collection.
        long liveBytes = ManagementFactory.getMemoryPoolMXBeans().stream()
                .mapToLong(pool -> pool.getCollectionUsage() instanceof MemoryUsage after ? after.getUsed() : 0)
                .sum();
        long freePercent = Math.clamp(100 - 100 * liveBytes / wantedBytes, 0, 99);
        var options = ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
        String least = options.getVMOption("MinHeapFreeRatio").getValue();
        // The minimum ratio must not exceed the maximum. The maximum is not restored, because later collections
        // need not shrink the heap.
        options.setVMOption("MaxHeapFreeRatio", "100");
        options.setVMOption("MinHeapFreeRatio", Long.toString(freePercent));
        System.gc();
        options.setVMOption("MinHeapFreeRatio", least);
    }
}
