package io.althing.client.coordination;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.althing.client.Althing;
import io.althing.client.AlthingOptions;
import io.althing.client.error.ClockException;
import io.althing.client.error.OverloadedException;
import io.althing.client.error.WorkerNumberException;
import io.althing.client.id.Rollback;
import io.althing.client.id.SnowflakeLayout;
import io.althing.client.id.Snowflakes;
import io.althing.testkit.AlthingTest;
import io.althing.testkit.TestCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@AlthingTest
@Timeout(180)
@Tag("extended")
class WorkerClocksTest {
    private static final int PROCESSES = 24;
    private static final int LIVES = 3;
    private static final int IDS = 4_000;
    private static final int JUMP_MILLIS = 10_000;
    private static final long PAUSE_NANOS = 1_000_000;
    private static final Duration AHEAD = Duration.ofMillis(500);

    /// The next worker with a number waits for the reserved time of the previous one.
    private static final LeasedWorkerNumber.Times SHORT =
            new LeasedWorkerNumber.Times(System::currentTimeMillis, Duration.ofSeconds(2));

    /// Such long units of time make collisions likely: two processes with the same number at the
    /// same time.
    private static final SnowflakeLayout LAYOUT = new SnowflakeLayout(
            37, 10, 16, Duration.ofMillis(100), SnowflakeLayout.defaults().epoch());

    /// Each process ends without releasing its number, as if killed: its session expires. There are
    /// exactly as many numbers as processes, so the numbers are reused.
    @Test
    @Tag("thorough")
    void processesWithJumpingClocksMakeUniqueIds(TestCluster cluster) throws Exception {
        AtomicLong refused = new AtomicLong();
        List<Future<long[]>> lives = new ArrayList<>();
        try (ExecutorService processes = Executors.newVirtualThreadPerTaskExecutor()) {
            for (int process = 0; process < PROCESSES; process++) {
                Random random = new Random(20260101 + process);
                lives.add(processes.submit(() -> {
                    LongStream made = LongStream.empty();
                    for (int life = 0; life < LIVES; life++) {
                        made = LongStream.concat(made, LongStream.of(live(cluster, random, refused)));
                    }
                    return made.toArray();
                }));
            }
        }
        LongStream all = LongStream.empty();
        for (Future<long[]> each : lives) {
            all = LongStream.concat(all, LongStream.of(each.get()));
        }
        assertThat(all.distinct().count()).isEqualTo((long) PROCESSES * LIVES * IDS);
        assertThat(refused.get()).as("duplicate ids that were prevented").isPositive();
    }

    private static long[] live(TestCluster cluster, Random random, AtomicLong refused) {
        try (Althing althing = cluster.connect(AlthingOptions.defaults().timeout(Duration.ofMinutes(1)))) {
            AtomicLong offset = new AtomicLong(random.nextInt(JUMP_MILLIS));
            LongSupplier clock = () -> System.currentTimeMillis() + offset.get();
            LeasedWorkerNumber worker = althing.numbers()
                    .workerNumber("clocks", PROCESSES, new LeasedWorkerNumber.Times(clock, AHEAD))
                    .await();
            Rollback rollback = random.nextBoolean()
                    ? new Rollback.Wait(Duration.ofMillis(10))
                    : new Rollback.Borrow(Duration.ofMillis(100));
            Snowflakes ids = Snowflakes.of(LAYOUT, worker, rollback, clock);
            long[] made = IntStream.range(0, IDS)
                    .mapToLong(i -> {
                        if (random.nextInt(IDS / 4) == 0) {
                            offset.set(random.nextInt(JUMP_MILLIS));
                        }
                        return next(ids, offset, random, refused);
                    })
                    .toArray();
            cluster.expire(althing.sessions().defaultSession().await().id());
            return made;
        }
    }

    /// After a refusal, the clock is corrected approximately.
    private static long next(Snowflakes ids, AtomicLong offset, Random random, AtomicLong refused) {
        while (true) {
            try {
                return ids.next();
            } catch (ClockException | WorkerNumberException e) {
                refused.incrementAndGet();
                offset.set(random.nextInt(JUMP_MILLIS));
                LockSupport.parkNanos(PAUSE_NANOS);
            }
        }
    }

    @Test
    void workersHaveDifferentNumbers(Althing althing) {
        LeasedWorkerNumber first =
                althing.numbers().workerNumber("pool", 2, SHORT).await();
        LeasedWorkerNumber second =
                althing.numbers().workerNumber("pool", 2, SHORT).await();
        assertThat(List.of(first.number(), second.number())).containsExactlyInAnyOrder(0L, 1L);
        assertThatThrownBy(
                        () -> althing.numbers().workerNumber("pool", 2, SHORT).await())
                .isInstanceOf(OverloadedException.class);
        Snowflakes ids = Snowflakes.of(first);
        long made = ids.next();
        assertThat(ids.decode(made).worker()).isEqualTo(first.number());
        first.close();
        assertThatThrownBy(ids::next).isInstanceOf(WorkerNumberException.class);
        // The next worker starts after the time of the previous one.
        LeasedWorkerNumber next =
                althing.numbers().workerNumber("pool", 2, SHORT).await();
        assertThat(next.number()).isEqualTo(first.number());
        assertThat(Snowflakes.of(next).next()).isGreaterThan(made);
        second.close();
        next.close();
    }
}
