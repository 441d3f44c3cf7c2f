package io.althing.tasks;

import io.ray.api.ObjectRef;
import io.ray.api.Ray;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/// Measures batches of tasks with and without stealing, and prints the time for each seed.
/// The tasks wait instead of computing, so that the figure does not depend on free processors.
final class StealingTrial {
    private StealingTrial() {}

    static int work(int micros) {
        LockSupport.parkNanos(micros * 1000L);
        return micros;
    }

    public static void main(String[] arguments) {
        Map<String, List<Long>> millis = new TreeMap<>();
        for (String stealing : List.of("true", "false")) {
            Programs.init(
                    "ray.run-mode", "LOCAL", "ray.head-args.0", "--num-cpus=4", "althing.tasks.stealing", stealing);
            for (int seed = 0; seed <= 5; seed++) {
                for (boolean skewed : List.of(false, true)) {
                    long time = batch(new Random(seed), skewed && seed > 0);
                    if (seed > 0) {
                        millis.computeIfAbsent(
                                        (skewed ? "skewed" : "equal") + ", stealing " + stealing,
                                        key -> new ArrayList<>())
                                .add(time);
                    }
                }
            }
            Ray.shutdown();
        }
        millis.forEach((name, times) -> System.out.println(name + ": " + times + " ms"));
    }

    /// 400 tasks that return at once. If they are skewed, 2% of them take a second.
    private static long batch(Random random, boolean skewed) {
        long startNanos = System.nanoTime();
        List<ObjectRef<Integer>> refs = new ArrayList<>();
        for (int i = 0; i < 400; i++) {
            refs.add(Ray.task(StealingTrial::work, skewed && random.nextInt(50) == 0 ? 1_000_000 : 0)
                    .remote());
        }
        Ray.get(refs);
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
    }
}
