package io.althing.simulation.command;

import io.althing.simulation.patch.Patch;
import io.althing.simulation.patch.PatchCompiler;
import io.althing.simulation.patch.PatchFile;
import io.althing.simulation.run.SimulationResult;
import io.althing.simulation.run.SimulationRunner;
import io.althing.simulation.run.TraceListener;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Measures whether the simulator finds bugs: compiles one deliberate bug at a time into production
/// code and counts the seeds until a run fails. A bug that a [RegressionScript] names runs with that
/// script first. A bug that names a test is left to that test, because seeds may need minutes for it.
final class MutationAnalysis {
    /// @param seeds how many were run, 0 if it was left to its test; the
    ///     last one failed unless `failure` is null
    /// @param script the name of the script that they ran with; null if each seed generated its own
    /// @param failure how the last run failed; null if all passed
    record MutantResult(
            Patch mutant,
            long seeds,
            @Nullable String script,
            @Nullable String failure) {
        boolean isLeftToItsTest() {
            return seeds == 0;
        }

        /// Names the run that failed.
        String foundBy() {
            return script == null ? "seed " + seeds : script;
        }
    }

    private final PatchCompiler patchCompiler;
    private final List<RegressionScript> scripts;
    private final int threads;
    private final long seedsMax;

    MutationAnalysis(PatchCompiler patchCompiler, List<RegressionScript> scripts, int threads, long seedsMax) {
        this.patchCompiler = patchCompiler;
        this.scripts = scripts;
        this.threads = threads;
        this.seedsMax = seedsMax;
    }

    /// Analyzes all mutants whose name contains `part`, in the order of their list. One whose whole name
    /// is `part` runs even if it names a test.
    List<MutantResult> run(String part, Consumer<MutantResult> news) {
        List<Patch> mutants = PatchFile.of(Patch.Kind.MUTANT).stream()
                .filter(mutant -> mutant.name().contains(part))
                .toList();
        Queue<Patch> left = new ConcurrentLinkedQueue<>(mutants);
        Queue<MutantResult> mutantResults = new ConcurrentLinkedQueue<>();
        List<Thread> workers = new ArrayList<>();
        for (int i = 0; i < threads; i++) {
            workers.add(Thread.ofPlatform().name("hunter-" + i).start(() -> {
                for (Patch mutant = left.poll(); mutant != null; mutant = left.poll()) {
                    MutantResult mutantResult =
                            mutant.test().isEmpty() || mutant.name().equals(part)
                                    ? analyze(mutant)
                                    : new MutantResult(mutant, 0, null, null);
                    mutantResults.add(mutantResult);
                    news.accept(mutantResult);
                }
            }));
        }
        workers.forEach(ParallelRunner::join);
        List<MutantResult> inOrder = new ArrayList<>();
        for (Patch mutant : mutants) {
            mutantResults.stream()
                    .filter(mutantResult -> mutantResult.mutant.equals(mutant))
                    .forEach(inOrder::add);
        }
        return inOrder;
    }

    private MutantResult analyze(Patch mutant) {
        SimulationRunner simulationRunner = patchCompiler.runner(mutant);
        for (RegressionScript script : scripts) {
            List<String> variants = script.mutants().contains(mutant.name()) ? script.variants() : List.of();
            for (int i = 0; i < variants.size(); i++) {
                SimulationResult simulationResult = simulationRunner.run(variants.get(i), TraceListener.NONE);
                if (!simulationResult.isGood()) {
                    return new MutantResult(mutant, i + 1, script.name(), simulationResult.failure());
                }
            }
        }
        for (long seed = 1; seed <= seedsMax; seed++) {
            SimulationResult simulationResult = simulationRunner.run(simulationRunner.script(seed), TraceListener.NONE);
            if (!simulationResult.isGood()) {
                return new MutantResult(mutant, seed, null, simulationResult.failure());
            }
        }
        return new MutantResult(mutant, seedsMax, null, null);
    }
}
