package io.althing.platform.scope;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.althing.platform.expansion.Expansion;
import io.althing.platform.expansion.JsonText;
import io.althing.platform.expansion.YamlText;
import io.althing.platform.program.Steps;
import io.althing.platform.read.ReadQueue;
import io.althing.store.auth.Caller;
import io.althing.store.data.MeasuredWork;
import io.althing.store.data.WorkBudget;
import io.althing.store.engine.CacheOnly;
import io.althing.store.memory.HeapShare;
import io.althing.store.memory.MemoryPools;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class WorkScopeTest {
    private static final Caller EVE = Caller.of("eve");
    private static final long MILLI = 1_000_000;

    private long nowNanos;
    private long cpuSeconds = 1_000;
    private long allocatedBytes = 1L << 40;
    private double heapFill;
    private int systemCalls;
    private final List<String> log = new ArrayList<>();

    private final ThreadUsage usage = new ThreadUsage() {
        @Override
        long nanoTime() {
            return nowNanos;
        }

        @Override
        long cpuNanos() {
            systemCalls++;
            return TimeUnit.SECONDS.toNanos(cpuSeconds);
        }

        @Override
        long allocatedBytes() {
            return allocatedBytes;
        }

        @Override
        double heapFillAfterCollection() {
            return heapFill;
        }

        @Override
        void log(System.Logger unused, String message) {
            log.add(message);
        }
    };

    private WorkScope request() {
        return new WorkScope(WorkScope.Kind.REQUEST, "PUT /a", usage);
    }

    /// Runs work in a turn that has begun to measure the fields of this test.
    private void run(WorkScope scope, Runnable work) {
        scope.run(() -> {
            beginMeasuring();
            work.run();
            return true;
        });
    }

    private void beginMeasuring() {
        WorkScope.checkpoint();
        spend(0, 0);
    }

    private void spend(long seconds, long bytes) {
        nowNanos += MILLI;
        cpuSeconds += seconds;
        allocatedBytes += bytes;
        WorkScope.checkpoint();
    }

    @Test
    void cheapWorkIsNotMeasured() {
        request().enter(() -> IntStream.range(0, 100_000).forEach(_ -> WorkScope.step()));
        assertThat(systemCalls).isZero();
    }

    @Test
    void theTurnsOfARequestShareItsLimitsAndTheLogNamesItsUser() {
        WorkScope scope = request();
        scope.enter(() -> WorkScope.identify(Caller.of("mal\"lory")));
        run(scope, () -> spend(8, 0));
        assertThatThrownBy(() -> run(scope, () -> spend(1, 0))).hasMessageContaining("too much processor time");
        assertThat(log).singleElement().asString().contains("user=\"mal?lory\" request=\"PUT /a\" cpu_ms=9000");
        assertThatThrownBy(() -> run(request(), () -> spend(0, 17L << 30))).hasMessageContaining("16 GiB");
        assertThat(MeasuredWork.ofThread()).isNull();
    }

    @Test
    void eachTurnOfAStreamHasItsOwnLimits() {
        WorkScope scope = request();
        scope.becomeStream();
        assertThatThrownBy(() -> run(scope, () -> spend(31, 0))).hasMessageContaining("processor time");
        run(scope, () -> spend(8, 0));
    }

    @Test
    void workWithoutAClientMayTakeLonger() {
        var tasks = new WorkScope(WorkScope.Kind.TASKS, "timers", usage);
        run(tasks, () -> spend(30, 0));
        assertThatThrownBy(() -> run(tasks, () -> spend(31, 0))).hasMessageContaining("processor time");
    }

    @Test
    void aTurnOnAnEventLoopIsCancelledEarlier() {
        Runnable onEventLoop = () -> {
            CacheOnly.reportEngineReads(() -> {});
            WorkScope scope = request();
            run(scope, () -> spend(3, 0));
            run(scope, () -> spend(3, 0));
            assertThatThrownBy(() -> run(request(), () -> spend(4, 0))).hasMessageContaining("processor time");
        };
        CompletableFuture.runAsync(onEventLoop, task -> Thread.ofPlatform().start(task))
                .join();
    }

    @Test
    void anOuterTurnIsNotChargedForAnInnerOne() {
        run(request(), () -> {
            assertThatThrownBy(() -> run(request(), () -> spend(31, 0))).hasMessageContaining("processor time");
            spend(8, 0);
        });
    }

    @Test
    void aVirtualThreadIsChargedTheTimeBetweenItsCheckpointsButNotItsWaits() {
        try (var threads = ScopedThreads.virtual("test")) {
            Runnable waiting = () -> {
                nowNanos += 3_600_000 * MILLI;
                spend(0, 0);
            };
            CompletableFuture.runAsync(() -> run(request(), waiting), threads).join();
            Runnable busy = () -> IntStream.range(0, 31_000).forEach(_ -> spend(0, 0));
            assertThatThrownBy(CompletableFuture.runAsync(() -> run(request(), busy), threads)::join)
                    .hasMessageContaining("processor time");
        }
    }

    @Test
    void onlyExpensiveWorkIsCancelledWhenANewCollectionLeavesTheHeapFull() {
        long much = 2 * ExpensiveTurns.ALL_BYTES_MIN;
        collect(much, 0.1, 0.8);
        collect(ExpensiveTurns.ALL_BYTES_MIN / 4, 0.1, 0.99);
        // The figure of an earlier collection does not count.
        collect(much, 0.99, 0.99);
        assertThatThrownBy(() -> collect(much, 0.1, 0.9)).hasMessageContaining("too large for the free memory");
    }

    private void collect(long bytes, double fillBefore, double fillAfter) {
        run(request(), () -> {
            heapFill = fillBefore;
            spend(0, bytes);
            heapFill = fillAfter;
            spend(0, 0);
        });
    }

    @Test
    void theMostExpensiveWorkIsCancelledFirst() {
        long much = 2 * ExpensiveTurns.ALL_BYTES_MIN;
        Runnable cheaper = () -> {
            spend(0, much);
            heapFill = 0.9;
            spend(0, 0);
            log.add("the cheaper work has finished");
        };
        assertThatThrownBy(() -> run(request(), () -> {
                    spend(0, 2 * much);
                    run(request(), cheaper);
                    spend(0, 0);
                }))
                .hasMessageContaining("free memory");
        assertThat(log).startsWith("the cheaper work has finished");
    }

    @Test
    void workEndsASecondAfterItsClientHasLeftOrItsDeadlineHasPassed() {
        WorkScope left = request();
        left.clientLeft();
        WorkScope late = request();
        late.expireAfter(5_000 * MILLI);
        run(left, () -> spend(0, 0));
        assertThatThrownBy(() -> run(left, () -> IntStream.range(0, 1_000).forEach(_ -> spend(0, 0))))
                .hasMessageContaining("client cancelled");
        run(late, () -> {});
        nowNanos += 6_000 * MILLI;
        assertThatThrownBy(() -> late.run(() -> log.add("started"))).hasMessageContaining("timed out");
        assertThat(log).isEmpty();
    }

    @Test
    void workThatOutlastsTheReplyNoLongerDependsOnTheClient() {
        WorkScope scope = request();
        scope.expireAfter(0);
        scope.close();
        scope.clientLeft();
        nowNanos += 9_000 * MILLI;
        run(scope, () -> assertThat(WorkScope.inherit("later")).isNotSameAs(scope));
    }

    @Test
    void workCannotHideThatItWasCancelled() {
        Runnable catching = () -> assertThatThrownBy(() -> spend(31, 0));
        assertThatThrownBy(() -> run(request(), catching)).hasMessageContaining("processor time");
        assertThatThrownBy(() -> run(request(), () -> {
                    catching.run();
                    throw new IllegalArgumentException("the file is malformed");
                }))
                .hasMessageContaining("processor time");
    }

    private static final class LoadedLate {
        static final boolean IS_OBJECT = JsonText.ofLimited("{}").tree().isObject();
    }

    @Test
    void theInitialisationOfAClassIsNotCancelled() {
        abandoned().enter(() -> assertThat(LoadedLate.IS_OBJECT).isTrue());
    }

    private WorkScope abandoned() {
        WorkScope scope = request();
        scope.clientLeft();
        nowNanos += 2_000 * MILLI;
        return scope;
    }

    @Test
    void theSharedReadersAndBudgetsPassCheckpoints() {
        List<Callable<?>> readers = List.of(
                () -> new YamlText("a").read(new char[1], 0, 1),
                () -> JsonText.ofRequest("{}").tree(),
                () -> JsonText.ofLimited(new byte[1]).readAllBytes(),
                () -> Expansion.inflate(new byte[9], 9),
                () -> repeat(() -> new Steps("the filter").charge(1)),
                () -> repeat(() -> WorkBudget.forRead().step(1)),
                () -> repeat(() -> WorkBudget.UNLIMITED_READ.step(1)));
        for (Callable<?> reader : readers) {
            abandoned().enter(() -> assertThatThrownBy(reader::call).isInstanceOf(WorkCancelledException.class));
        }
        // The budget of a command never passes one.
        abandoned().enter(() -> repeat(() -> WorkBudget.NONE.step(1)));
    }

    private static boolean repeat(Runnable step) {
        IntStream.range(0, 2_000).forEach(_ -> step.run());
        return true;
    }

    @Test
    void queuedWorkAndItsCallbacksContinueTheScopeOfTheRequest() {
        var queue = ReadQueue.withThreads(
                "test", 1, Thread.ofPlatform().daemon().factory(), 10, new MemoryPools().get(HeapShare.WORK));
        WorkScope scope = request();
        var gate = new CompletableFuture<Boolean>();
        var both = scope.run(() -> queue.submit(EVE, 0, () -> gate.join() ? WorkScope.inherit("") : request())
                .thenApply(first -> List.of(first, WorkScope.inherit(""))));
        gate.complete(true);
        assertThat(both.join()).containsExactly(scope, scope);
        abandoned()
                .enter(() -> assertThatThrownBy(queue.submit(EVE, 0, () -> log.add("started"))::join)
                        .hasMessageContaining("client cancelled"));
        assertThat(log).isEmpty();
    }

    @Test
    void aReadOfKeysContinuesTheScopeOfTheRequest() {
        MeasuredWork.Continuation read;
        try (var turn = request().begin()) {
            WorkScope.identify(Caller.of("reader"));
            read = turn.continuation();
        }
        assertThatThrownBy(() -> read.run(() -> {
                    beginMeasuring();
                    spend(31, 0);
                    return true;
                }))
                .isInstanceOfSatisfying(
                        MeasuredWork.Stopped.class,
                        stopped -> assertThat(stopped.isTooLarge()).isTrue());
        assertThat(log).singleElement().asString().contains("PUT /a: read of keys");
    }

    @Test
    void theJvmReportsAllocationAndTheHeapAfterACollection() {
        var jvm = new ThreadUsage();
        long before = jvm.allocatedBytes();
        assertThat("x".repeat(1 << 20)).isNotEmpty();
        assertThat(jvm.allocatedBytes() - before).isGreaterThanOrEqualTo(1 << 20);
        System.gc();
        assertThat(jvm.heapFillAfterCollection()).isPositive();
    }
}
