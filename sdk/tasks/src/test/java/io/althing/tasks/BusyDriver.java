package io.althing.tasks;

import io.ray.api.ObjectRef;
import io.ray.api.Ray;
import java.util.ArrayDeque;
import java.util.Deque;

/// A driver of [ProcessesTest] that creates many objects and keeps few.
final class BusyDriver {
    private static final int OBJECT_BYTES = 70 << 10;
    private static final int KEPT = 100;

    private BusyDriver() {}

    /// Creates 1.4 GiB of objects, keeps the last 7 MiB, and prints the most heap that was in use.
    public static void main(String[] arguments) {
        Programs.init("ray.run-mode", "LOCAL");
        Runtime runtime = Runtime.getRuntime();
        Deque<ObjectRef<byte[]>> kept = new ArrayDeque<>();
        byte[] value = new byte[OBJECT_BYTES];
        long usedBytes = 0;
        for (int i = 0; i < 20_000; i++) {
            kept.add(i % 10 == 0 ? Ray.task(Programs::filled, OBJECT_BYTES, 1).remote() : Ray.put(value));
            if (kept.size() > KEPT) {
                kept.remove().get();
            }
            usedBytes = Math.max(usedBytes, runtime.totalMemory() - runtime.freeMemory());
        }
        Ray.shutdown();
        System.err.println("The driver used at most " + (usedBytes >> 20) + " MiB of its heap.");
        System.out.println(usedBytes >> 20);
    }
}
