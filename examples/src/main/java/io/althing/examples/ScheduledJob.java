package io.althing.examples;

import io.althing.client.Althing;
import io.althing.client.coordination.Grant;
import io.althing.client.error.AlthingException;
import io.althing.client.error.StaleTokenException;
import io.althing.client.kv.Bytes;
import io.althing.client.kv.Put;
import java.time.Instant;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongConsumer;

/// A job that runs once in a cluster, although many instances of a program try to run it.
///
/// Time is divided into numbered slots, such as nights. Each instance tries each slot:
///
/// 1. It takes the job's lock, so that one instance at a time continues.
/// 2. It reads the last slot that was run. For this or a later one, there is nothing to do.
/// 3. It writes that this slot is run, under the lock's fencing token.
/// 4. It runs the job.
///
/// An instance that is paused on the way (by a garbage collection or a closed laptop) loses the
/// lock, and another one takes the slot. If it resumes in step 3, its token is too small, so it
/// does not reach step 4. If it resumes in step 4 it continues, but the slot was recorded before,
/// so no other instance has started it. **No slot is started twice.**
///
/// An instance that fails in step 4 leaves a slot that was started and never finished. Where that
/// is worse than running twice, write the record after the job, and make the job safe to run twice.
public final class ScheduledJob {
    private final Althing althing;
    private final String name;
    private final LongConsumer job;

    /// Creates this instance's copy of the job.
    ///
    /// @param name the name of the job. It also names the job's lock, and is the prefix of the key
    ///     that stores the last slot
    /// @param job the work to do; it receives the number of the slot
    public ScheduledJob(Althing althing, String name, LongConsumer job) {
        this.althing = althing;
        this.name = name;
        this.job = job;
    }

    /// Runs the job in this instance, unless some instance has already run this slot or a later
    /// one. Returns whether the job ran here.
    public boolean runOnce(long slot) {
        try (Grant grant = althing.locks().lock(name).acquire().await()) {
            FencedKeys keys = new FencedKeys(althing.kv(), grant);
            return isDue(keys, slot) && run(keys, slot);
        }
    }

    boolean isDue(FencedKeys keys, long slot) {
        return keys.read(lastSlot())
                .map(Bytes::utf8)
                .map(Long::parseLong)
                .map(last -> last < slot)
                .orElse(true);
    }

    boolean run(FencedKeys keys, long slot) {
        try {
            keys.write(Put.of(lastSlot(), Long.toString(slot)));
        } catch (StaleTokenException e) {
            // This instance was paused, and another instance has held the lock since. Leave the slot to that
            // instance.
            return false;
        }
        job.accept(slot);
        return true;
    }

    private String lastSlot() {
        return name + "/last-slot";
    }

    /// Runs three instances, which together write one report per second.
    public static void main(String... endpoints) throws InterruptedException {
        ScheduledExecutorService clocks = Executors.newScheduledThreadPool(3);
        CountDownLatch reports = new CountDownLatch(5);
        AtomicInteger tries = new AtomicInteger();
        try (Althing a = ExampleCluster.connect(endpoints);
                Althing b = ExampleCluster.connect(endpoints);
                Althing c = ExampleCluster.connect(endpoints)) {
            start(clocks, new ScheduledJob(a, "examples/report", second -> write("A", second, reports)), tries);
            start(clocks, new ScheduledJob(b, "examples/report", second -> write("B", second, reports)), tries);
            start(clocks, new ScheduledJob(c, "examples/report", second -> write("C", second, reports)), tries);
            reports.await();
            clocks.shutdown();
            clocks.awaitTermination(10, TimeUnit.SECONDS);
            System.out.println(tries + " tries by three instances, one report per second");
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored") // The task handles its failures.
    private static void start(ScheduledExecutorService clocks, ScheduledJob job, AtomicInteger tries) {
        clocks.scheduleAtFixedRate(
                () -> {
                    tries.incrementAndGet();
                    try {
                        job.runOnce(System.currentTimeMillis() / 1000);
                    } catch (AlthingException e) {
                        // Catch the error, because an uncaught exception would cancel all further runs of this
                        // task.
                        System.out.println("skipped: " + e.getMessage());
                    }
                },
                0,
                1,
                TimeUnit.SECONDS);
    }

    private static void write(String instance, long second, CountDownLatch reports) {
        System.out.println(Instant.ofEpochSecond(second) + "  " + instance + " writes the report");
        reports.countDown();
    }
}
