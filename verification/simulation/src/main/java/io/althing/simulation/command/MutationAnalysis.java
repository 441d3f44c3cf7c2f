package io.althing.simulation.command;

import io.althing.simulation.patch.Patch;
import io.althing.simulation.patch.PatchCompiler;
import io.althing.simulation.patch.PatchFile;
import io.althing.simulation.run.SimulationResult;
import io.althing.simulation.run.SimulationRunner;
import io.althing.simulation.run.TraceListener;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Measures whether the simulator finds bugs. It compiles one mutant (a deliberate bug) at a time
/// into the production code, and counts the seeds until a run fails.
///
/// If a [RegressionScript] names the mutant, that script runs first. A mutant that names a test is
/// skipped, because that test covers it and seeds may need minutes to find it.
record MutationAnalysis(PatchCompiler patchCompiler, List<RegressionScript> scripts, int threads, long seedsMax) {
    /// The outcome of the search for one mutant.
    ///
    /// @param seeds the number of seeds that were run, or 0 if the mutant was skipped
    /// @param script the name of the regression script that the seeds ran with, or null if each
    ///     seed generated its own script
    /// @param failure the failure of the last run, or null if all runs passed. It is also null if
    ///     the last run fails without the mutant too
    record MutantResult(
            Patch mutant,
            long seeds,
            @Nullable String script,
            @Nullable String failure) {
        boolean isLeftToItsTest() {
            return seeds == 0;
        }

        /// Returns the name of the script, or the seed, that found the mutant.
        String foundBy() {
            return script == null ? "seed " + seeds : script;
        }
    }

    /// Analyzes all mutants whose name contains `part`, and returns the results in the order of the
    /// mutant list. A mutant whose whole name is `part` is run even if it names a test.
    List<MutantResult> run(String part, Consumer<MutantResult> news) {
        List<Patch> mutants = PatchFile.of(Patch.Kind.MUTANT).stream()
                .filter(mutant -> mutant.name().contains(part))
                .toList();
        try (ExecutorService hunters = Executors.newFixedThreadPool(threads)) {
            List<CompletableFuture<MutantResult>> hunts = mutants.stream()
                    .map(mutant -> CompletableFuture.supplyAsync(
                            () -> {
                                MutantResult mutantResult =
                                        mutant.test().isEmpty() || mutant.name().equals(part)
                                                ? analyze(mutant)
                                                : new MutantResult(mutant, 0, null, null);
                                news.accept(mutantResult);
                                return mutantResult;
                            },
                            hunters))
                    .toList();
            return hunts.stream().map(CompletableFuture::join).toList();
        }
    }

    /// Returns whether a script passes without a mutant. Otherwise its failure proves nothing.
    private synchronized boolean passesWithoutMutant(String script) {
        return patchCompiler.runner().run(script, TraceListener.NONE).isGood();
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
            String script = MutantScripts.of(simulationRunner, mutant, seed);
            SimulationResult simulationResult = simulationRunner.run(script, TraceListener.NONE);
            if (!simulationResult.isGood()) {
                return new MutantResult(
                        mutant, seed, null, passesWithoutMutant(script) ? simulationResult.failure() : null);
            }
        }
        return new MutantResult(mutant, seedsMax, null, null);
    }
}
