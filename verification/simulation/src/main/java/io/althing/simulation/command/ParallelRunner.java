package io.althing.simulation.command;

import io.althing.simulation.patch.PatchCompiler;
import io.althing.simulation.run.SimulationResult;
import io.althing.simulation.run.SimulationRunner;
import io.althing.simulation.run.TraceListener;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/// Runs many seeds on several threads. Each thread loads its own copy of the classes, so the runs
/// share no static state.
public record ParallelRunner(PatchCompiler patchCompiler, int threads) {

    /// Runs `count` consecutive seeds, beginning with `from`, and returns their totals.
    ///
    /// @param progress receives the totals so far, about every five seconds
    RunStatistics.Totals run(long from, long count, Consumer<RunStatistics.Totals> progress) {
        RunStatistics runStatistics = new RunStatistics();
        AtomicLong next = new AtomicLong(from);
        List<Thread> workers = new ArrayList<>();
        for (int i = 0; i < threads; i++) {
            SimulationRunner simulationRunner = patchCompiler.runner(i);
            workers.add(Thread.ofPlatform()
                    .name("worker-" + i)
                    .start(() -> work(simulationRunner, next, from + count, runStatistics)));
        }
        for (Thread worker : workers) {
            while (!hasEndedSoon(worker)) {
                progress.accept(runStatistics.sum());
            }
        }
        return runStatistics.sum();
    }

    private static void work(
            SimulationRunner simulationRunner, AtomicLong next, long end, RunStatistics runStatistics) {
        for (long seed = next.getAndIncrement(); seed < end; seed = next.getAndIncrement()) {
            SimulationResult simulationResult = simulationRunner.run(simulationRunner.script(seed), TraceListener.NONE);
            runStatistics.add(seed, simulationResult);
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
