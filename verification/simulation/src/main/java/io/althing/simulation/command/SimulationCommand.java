package io.althing.simulation.command;

import io.althing.simulation.patch.Patch;
import io.althing.simulation.patch.PatchCompiler;
import io.althing.simulation.patch.PatchFile;
import io.althing.simulation.run.SimulationResult;
import io.althing.simulation.run.SimulationRunner;
import io.althing.simulation.run.TraceListener;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/// The command line `./althing sim`: runs one seed with a trace or many seeds in parallel, shrinks
/// a failing script, and runs mutants.
///
/// @param compilers creates a patch compiler, given the root of the source tree
public record SimulationCommand(PrintStream out, Function<Path, PatchCompiler> compilers) {
    private static final int FAILED = 1;
    private static final int MISUSED = 2;
    private static final long MUTANT_SEEDS_MAX = 2_000;
    private static final int FAILURES_SHOWN_MAX = 10;
    private static final int FAILURE_CHARS_MAX = 1_500;

    /// Runs the command, and returns its exit status: 0 if all runs pass, 1 if a run fails or a
    /// mutant is not found, and 2 if the arguments are wrong or a file cannot be read or written.
    public int run(List<String> arguments) {
        try {
            SimulationOptions simulationOptions = SimulationOptions.parse(arguments);
            if (!simulationOptions.hashed.isEmpty()) {
                hashes(compilers.apply(simulationOptions.sources).runner(), simulationOptions.hashed)
                        .forEach(out::println);
                return 0;
            }
            return simulationOptions.seed >= 0 || simulationOptions.script != null
                    ? runOne(simulationOptions)
                    : runMany(simulationOptions);
        } catch (IllegalArgumentException e) {
            out.println("althing sim: " + e.getMessage());
            out.print(SimulationOptions.USAGE);
            return MISUSED;
        } catch (IOException e) {
            out.println("althing sim: cannot read or write a file: " + e.getMessage());
            return MISUSED;
        }
    }

    private int runOne(SimulationOptions simulationOptions) throws IOException {
        PatchCompiler patchCompiler = compilers.apply(simulationOptions.sources);
        Patch mutant = simulationOptions.mutant == null ? null : mutant(simulationOptions.mutant);
        SimulationRunner simulationRunner = mutant == null ? patchCompiler.runner() : patchCompiler.runner(mutant);
        String script;
        if (simulationOptions.script != null) {
            script = Files.readString(simulationOptions.script);
        } else if (mutant == null) {
            script = simulationRunner.script(simulationOptions.seed);
        } else {
            script = MutantScripts.of(simulationRunner, mutant, simulationOptions.seed);
        }
        if (simulationOptions.isShrunk) {
            return shrink(simulationRunner, script);
        }
        TraceListener traceListener = simulationOptions.isTraced
                ? new TracePrinter(out, simulationOptions.withMessages, simulationOptions.isColoured)
                : TraceListener.NONE;
        SimulationResult simulationResult = simulationRunner.run(script, traceListener);
        print(simulationResult);
        return simulationResult.isGood() ? 0 : FAILED;
    }

    private static Patch mutant(String name) {
        return PatchFile.of(Patch.Kind.MUTANT).stream()
                .filter(mutant -> mutant.name().equals(name))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("there is no mutant " + name));
    }

    private void print(SimulationResult simulationResult) {
        if (!simulationResult.isGood()) {
            out.println("FAILED: " + simulationResult.failure());
        }
        out.printf(
                Locale.ROOT,
                "%s: %.1f simulated seconds, %,d events, %,d operations, %,d checks%n",
                simulationResult.isGood() ? "passed" : "failed",
                simulationResult.simulatedNanos() / 1e9,
                simulationResult.events(),
                simulationResult.operations(),
                simulationResult.checks());
        out.println("injected faults: " + words(simulationResult.faults()));
        out.println("rare states: " + words(simulationResult.marks()));
    }

    private static String words(Map<String, Long> counts) {
        if (counts.isEmpty()) {
            return "none";
        }
        return counts.entrySet().stream()
                .map(each -> each.getKey().toLowerCase(Locale.ROOT).replace('_', ' ') + " " + each.getValue())
                .collect(Collectors.joining(", "));
    }

    private int shrink(SimulationRunner simulationRunner, String script) {
        return Shrinker.shrink(simulationRunner, script)
                .map(smallest -> {
                    out.println("# " + smallest.failure());
                    out.print(smallest.script());
                    return FAILED;
                })
                .orElseGet(() -> {
                    out.println("The script does not fail.");
                    return 0;
                });
    }

    private int runMany(SimulationOptions simulationOptions) throws IOException {
        PatchCompiler patchCompiler = compilers.apply(simulationOptions.sources);
        long startNanos = System.nanoTime();
        RunStatistics totals = new ParallelRunner(patchCompiler, simulationOptions.threads)
                .run(
                        simulationOptions.from,
                        simulationOptions.seeds,
                        now -> progress(now, simulationOptions.seeds, startNanos));
        double seconds = (System.nanoTime() - startNanos) / 1e9;
        if (simulationOptions.seeds > 0) {
            printTotals(totals, seconds);
            printSummary(patchCompiler, totals);
            if (simulationOptions.repeated > 0) {
                repeat(patchCompiler.runner(), simulationOptions);
            }
        }
        boolean isWell = totals.failures().isEmpty();
        if (simulationOptions.mutants != null) {
            List<MutationAnalysis.MutantResult> mutantResults = new MutationAnalysis(
                            patchCompiler,
                            RegressionScript.all(simulationOptions.sources),
                            simulationOptions.threads,
                            MUTANT_SEEDS_MAX)
                    .run(simulationOptions.mutants, this::print);
            isWell &= mutantResults.stream().allMatch(each -> each.failure() != null || each.isLeftToItsTest());
        }
        return isWell ? 0 : FAILED;
    }

    private void progress(RunStatistics totals, long seeds, long startNanos) {
        long seconds = (System.nanoTime() - startNanos) / 1_000_000_000;
        out.printf(
                Locale.ROOT,
                "%d:%02d, %,d of %,d seeds done, %d failed %s%n",
                seconds / 60,
                seconds % 60,
                totals.seeds(),
                seeds,
                totals.failures().size(),
                totals.failures().keySet().stream().limit(FAILURES_SHOWN_MAX).toList());
    }

    private void printTotals(RunStatistics totals, double seconds) {
        out.printf(
                Locale.ROOT,
                "%,d seeds, %d failed; %.1f seeds/s; %.1f simulated hours, %,d operations, %,d checks%n",
                totals.seeds(),
                totals.failures().size(),
                totals.seeds() / seconds,
                totals.simulatedHours(),
                totals.operations(),
                totals.checks());
        out.printf(
                Locale.ROOT,
                "%,d events; %,d keys had too many orders to check; %,d updates without fencing tokens were lost%n",
                totals.events(),
                totals.undecided(),
                totals.lostUpdates());
    }

    private void printSummary(PatchCompiler patchCompiler, RunStatistics totals) {
        out.println("injected faults: " + words(totals.faults()));
        long marks = PatchFile.of(Patch.Kind.MARK).size();
        out.println("rare states reached: " + totals.marks().size() + " of " + marks);
        PatchFile.of(Patch.Kind.MARK).stream()
                .filter(mark -> !totals.marks().containsKey(mark.name()))
                .forEach(mark -> out.println("  never: " + mark.name() + " (" + mark.description() + ")"));
        totals.failures().entrySet().stream().limit(FAILURES_SHOWN_MAX).forEach(each -> {
            long seed = each.getKey();
            String text = String.valueOf(each.getValue().failure());
            out.println("seed " + seed + " fails: " + text.substring(0, Math.min(FAILURE_CHARS_MAX, text.length())));
            out.println("  trace it: ./althing sim --seed " + seed + " --trace");
        });
        if (totals.failures().size() > FAILURES_SHOWN_MAX) {
            out.println("and " + (totals.failures().size() - FAILURES_SHOWN_MAX) + " more");
        }
        if (!totals.failures().isEmpty()) {
            out.println("Smallest script of the first failure (keep it in verification/simulation/src/test/scripts):");
            shrink(
                    patchCompiler.runner(),
                    totals.failures().firstEntry().getValue().script());
        }
    }

    private void print(MutationAnalysis.MutantResult mutantResult) {
        String by = mutantResult.failure();
        String outcome = "NOT FOUND in " + mutantResult.seeds() + " seeds";
        if (by != null) {
            outcome = mutantResult.foundBy() + ": " + by.substring(0, Math.min(100, by.length()));
        } else if (mutantResult.isLeftToItsTest()) {
            outcome = "not run: left to " + mutantResult.mutant().test();
        } else if (mutantResult.seeds() < MUTANT_SEEDS_MAX) {
            outcome = "NOT FOUND: the script of seed " + mutantResult.seeds() + " also FAILS without the mutant";
        }
        out.printf(Locale.ROOT, "%-40s %s%n", mutantResult.mutant().name(), outcome);
    }

    /// Runs a sample of the seeds both here and in another JVM, and checks that their traces are
    /// equal.
    private void repeat(SimulationRunner simulationRunner, SimulationOptions simulationOptions) throws IOException {
        List<Long> seeds = LongStream.range(0, simulationOptions.repeated)
                .map(i -> simulationOptions.from + i * (simulationOptions.seeds / simulationOptions.repeated))
                .boxed()
                .toList();
        List<String> here = hashes(simulationRunner, seeds);
        List<String> there = ForkedJvm.hashes(seeds, simulationOptions.sources);
        for (int i = 0; i < seeds.size(); i++) {
            if (!there.get(i).equals(here.get(i))) {
                throw new IllegalStateException("seed " + seeds.get(i) + " gives another trace in another JVM");
            }
        }
        out.println(seeds.size() + " seeds gave the same trace in a second JVM");
    }

    private static List<String> hashes(SimulationRunner simulationRunner, List<Long> seeds) {
        return seeds.stream()
                .map(seed -> simulationRunner
                        .run(simulationRunner.script(seed), TraceListener.NONE)
                        .traceHash())
                .map(Long::toHexString)
                .toList();
    }
}
