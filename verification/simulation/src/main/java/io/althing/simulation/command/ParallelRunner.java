package io.althing.simulation.command;

import io.althing.simulation.patch.PatchCompiler;
import io.althing.simulation.run.SimulationResult;
import io.althing.simulation.run.SimulationRunner;
import io.althing.simulation.run.TraceListener;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

/// Runs many seeds on several threads. Each thread loads its own copy of the classes, so the runs
/// share no static state.
public record ParallelRunner(PatchCompiler patchCompiler, int threads) {

    /// Runs `count` consecutive seeds, beginning with `from`, and returns their totals.
    ///
    /// @param progress receives the totals so far, about every five seconds
    RunStatistics run(long from, long count, Consumer<RunStatistics> progress) {
        var totals = new AtomicReference<>(RunStatistics.NONE);
        AtomicLong next = new AtomicLong(from);
        List<Thread> workers = new ArrayList<>();
        for (int i = 0; i < threads; i++) {
            SimulationRunner runner = patchCompiler.runner(i);
            workers.add(Thread.ofPlatform().name("worker-" + i).start(() -> work(runner, next, from + count, totals)));
        }
        for (Thread worker : workers) {
            while (!hasEndedSoon(worker)) {
                progress.accept(totals.get());
            }
        }
        return totals.get();
    }

    private static void work(
            SimulationRunner runner, AtomicLong next, long end, AtomicReference<RunStatistics> totals) {
        for (long seed = next.getAndIncrement(); seed < end; seed = next.getAndIncrement()) {
            SimulationResult simulationResult = runner.run(runner.script(seed), TraceListener.NONE);
            long done = seed;
            totals.updateAndGet(sum -> sum.plus(done, simulationResult));
        }
    }

    private static boolean hasEndedSoon(Thread worker) {
        try {
            return worker.join(Duration.ofSeconds(5));
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }
}
