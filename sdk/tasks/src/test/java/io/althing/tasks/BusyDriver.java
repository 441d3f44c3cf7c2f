package io.althing.tasks;

import io.ray.api.ObjectRef;
import io.ray.api.Ray;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/// A driver of [ProcessesTest] that creates many objects and keeps few.
final class BusyDriver {
    private static final int OBJECT_BYTES = 70 << 10;
    private static final int KEPT = 100;

    private BusyDriver() {}

    /// Creates 1.4 GiB of objects, keeps the last 7 MiB, and prints the peak of the old generation
    /// in MiB. The young generation does not count, because G1 sizes it by the times of its pauses.
    public static void main(String[] arguments) {
        Programs.init("ray.run-mode", "LOCAL");
        Deque<ObjectRef<byte[]>> kept = new ArrayDeque<>();
        byte[] value = new byte[OBJECT_BYTES];
        GarbageCollectorMXBean fullCollector = ManagementFactory.getGarbageCollectorMXBeans().stream()
                .filter(collector -> collector.getName().equals("G1 Old Generation"))
                .findAny()
                .orElseThrow();
        long collections = 0;
        for (int i = 0; i < 20_000; i++) {
            kept.add(i % 10 == 0 ? Ray.task(Programs::filled, OBJECT_BYTES, 1).remote() : Ray.put(value));
            if (kept.size() > KEPT) {
                kept.remove().get();
            }
            if (fullCollector.getCollectionCount() > collections) {
                collections = fullCollector.getCollectionCount();
                awaitFreedValues();
            }
        }
        Ray.shutdown();
        long usedBytes = ManagementFactory.getMemoryPoolMXBeans().stream()
                .filter(pool -> pool.getName().equals("G1 Old Gen"))
                .findAny()
                .orElseThrow()
                .getPeakUsage()
                .getUsed();
        System.err.println(
                "The old generation had at most " + (usedBytes >> 20) + " MiB, and " + collections + " collections.");
        System.out.println(usedBytes >> 20);
    }

    /// Waits until the values are freed whose references a collection has found dead. Another
    /// thread frees them, so without this wait the heap would depend on the machine's load.
    private static void awaitFreedValues() {
        long deadlineNanos = System.nanoTime() + TimeUnit.MINUTES.toNanos(1);
        while (Tasks.ownedObjects() > 2 * KEPT) {
            if (System.nanoTime() - deadlineNanos > 0) {
                throw new AssertionError(Tasks.ownedObjects() + " objects remain after a full collection");
            }
            LockSupport.parkNanos(1_000_000);
        }
    }
}
