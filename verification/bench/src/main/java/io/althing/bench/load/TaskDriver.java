package io.althing.bench.load;

import io.ray.api.ActorHandle;
import io.ray.api.ObjectRef;
import io.ray.api.Ray;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Supplier;

/// The program that is measured on both runtimes, and the actor that it calls. It uses only Ray's
/// API and has no nested classes, because its one class file is the job's whole code.
public final class TaskDriver {
    /// The prefix of each output line that contains a figure. It is needed because Ray logs to
    /// standard output too.
    static final String MARK = "figure\t";

    static final String FIRST_RESULT = "Ray.init() to the first result, ms";

    private static final int BATCH = 1_000;
    private static final int MIB = 1 << 20;

    /// The number of 1 MiB objects that are stored. They must fit into shared memory together: they
    /// are never freed, because that method differs between Ray's releases.
    private static final int OBJECTS = 300;

    private int calls;

    public static int echo(int value) {
        return value;
    }

    public int increment() {
        return ++calls;
    }

    /// Runs the measurements, and prints their figures.
    ///
    /// @param arguments the duration in milliseconds of each measurement and its warm-up, where 0
    ///     measures only the start
    public static void main(String[] arguments) {
        long nanos = Long.parseLong(arguments[0]) * 1_000_000;
        long begun = System.nanoTime();
        Ray.init();
        Ray.task(TaskDriver::echo, 1).remote().get();
        print(FIRST_RESULT, (System.nanoTime() - begun) / 1e6);
        if (nanos > 0) {
            measure("task", nanos, () -> Ray.task(TaskDriver::echo, 1).remote());
            ActorHandle<TaskDriver> actor = Ray.actor(TaskDriver::new).remote();
            measure("actor call", nanos, () -> actor.task(TaskDriver::increment).remote());
            objects();
        }
        Ray.shutdown();
    }

    private static void batch(Supplier<ObjectRef<Integer>> call) {
        List<ObjectRef<Integer>> results = new ArrayList<>();
        for (int i = 0; i < BATCH; i++) {
            results.add(call.get());
        }
        Ray.get(results);
    }

    private static void measure(String what, long nanos, Supplier<ObjectRef<Integer>> call) {
        List<Long> batches = durations(nanos, () -> batch(call));
        long totalNanos = batches.stream().mapToLong(Long::longValue).sum();
        print(what + "s per second", 1e9 * BATCH * batches.size() / totalNanos);
        List<Long> single = durations(nanos / 2, () -> call.get().get());
        print(what + ", median, us", micros(single, 0.5));
        print(what + ", 99th percentile, us", micros(single, 0.99));
    }

    private static void objects() {
        byte[] value = new byte[MIB];
        List<Long> puts = new ArrayList<>();
        List<Long> gets = new ArrayList<>();
        for (int i = 0; i < OBJECTS; i++) {
            long begun = System.nanoTime();
            ObjectRef<byte[]> object = Ray.put(value);
            long stored = System.nanoTime();
            if (object.get().length != MIB) {
                throw new IllegalStateException("get has returned another value");
            }
            gets.add(System.nanoTime() - stored);
            puts.add(stored - begun);
        }
        print("put of 1 MiB, median, us", micros(puts.subList(puts.size() / 2, puts.size()), 0.5));
        print("get of 1 MiB, median, us", micros(gets.subList(gets.size() / 2, gets.size()), 0.5));
    }

    /// Repeats the work for `nanos` as a warm-up, and then for `nanos` again. Returns the duration
    /// of each execution in the second period.
    private static List<Long> durations(long nanos, Runnable work) {
        List<Long> durations = new ArrayList<>();
        for (int round = 0; round < 2; round++) {
            durations.clear();
            long end = System.nanoTime() + nanos;
            do {
                long begun = System.nanoTime();
                work.run();
                durations.add(System.nanoTime() - begun);
            } while (System.nanoTime() - end < 0);
        }
        return durations;
    }

    private static double micros(List<Long> nanos, double quantile) {
        return nanos.stream().sorted().toList().get((int) (quantile * nanos.size())) / 1e3;
    }

    private static void print(String name, double value) {
        System.out.printf(Locale.ROOT, "%s%s\t%.0f%n", MARK, name, value);
    }
}
