package io.althing.simulation.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.simulation.patch.Patch;
import io.althing.simulation.patch.PatchCompiler;
import io.althing.simulation.patch.PatchFile;
import io.althing.simulation.patch.SharedPatchCompiler;
import io.althing.simulation.run.SimulationResult;
import io.althing.simulation.run.SimulationRunner;
import io.althing.simulation.run.TraceListener;
import io.althing.simulation.script.SimFaultKind;
import io.althing.simulation.script.SimulationScript;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

@Tag("extended")
class SimulationSeedsTest {
    /// From here on, few seeds are enough for every kind of fault. `./althing sim --seeds N` runs more.
    private static final long FIRST_SEED = 619;

    /// How many further seeds are searched for the kinds of faults that are still missing.
    private static final int SPARE_SEEDS = 500;

    private static final int SEEDS = 30 * Integer.getInteger("althing.effort", 1);
    private static final Path CHECKOUT = Path.of("../..");

    private final PatchCompiler patchCompiler = SharedPatchCompiler.INSTANCE;

    /// Without a deliberate bug.
    private final SimulationRunner simulationRunner = patchCompiler.runner();

    @BeforeAll
    static void disableLogs() {
        SilentLogs.disable();
    }

    @Test
    void manySeedsPass() {
        RunStatistics totals = RunStatistics.NONE;
        for (long seed = FIRST_SEED; seed < FIRST_SEED + SEEDS + SPARE_SEEDS; seed++) {
            if (seed < FIRST_SEED + SEEDS || schedulesAMissingFault(seed, totals)) {
                totals = totals.plus(seed, simulationRunner.run(simulationRunner.script(seed), TraceListener.NONE));
            }
        }

        totals.failures()
                .forEach((seed, simulationResult) -> assertThat(simulationResult.failure())
                        .as("trace it: ./althing sim --seed %d --trace", seed)
                        .isNull());
        assertThat(totals.seeds()).isGreaterThanOrEqualTo(SEEDS);
        assertThat(totals.faults())
                .as("every kind of fault was injected")
                .containsOnlyKeys(Arrays.stream(SimFaultKind.values())
                        // Only later seeds have this fault: see OldCopySimulationTest.
                        .filter(kind -> kind != SimFaultKind.OLD_COPY)
                        .map(SimFaultKind::name)
                        .toArray(String[]::new));
        assertThat(totals.marks().size()).as("rare states").isGreaterThan(60);
        assertThat(totals.undecided()).isZero();
    }

    /// Whether a scheduled fault is injected depends on timing, which each new controller shifts.
    private static boolean schedulesAMissingFault(long seed, RunStatistics totals) {
        return SimulationScript.draw(seed).scheduledFaults().stream()
                .anyMatch(fault ->
                        !totals.faults().containsKey(fault.simFaultKind().name()));
    }

    /// Two of three seeds show it.
    @Test
    void aLockWithoutFencingTokensLosesUpdatesOfPausedHolders() throws IOException {
        String script = Files.readString(Path.of("src/test/resources/holders-stand-still.script"));
        // Ends with the first seed that shows it.
        boolean isLost = LongStream.rangeClosed(4, 20)
                .mapToObj(seed ->
                        simulationRunner.run(script.replace("seed 1\n", "seed " + seed + "\n"), TraceListener.NONE))
                .anyMatch(simulationResult -> simulationResult.lostUpdates() > 0);
        assertThat(isLost).isTrue();
    }

    @Test
    @Tag("thorough")
    void aSeedGivesTheSameRunInEveryJvm() throws IOException {
        List<Long> seeds = List.of(9L, 14L);
        List<String> here = seeds.stream()
                .map(seed -> simulationRunner
                        .run(simulationRunner.script(seed), TraceListener.NONE)
                        .traceHash())
                .map(Long::toHexString)
                .toList();
        assertThat(ForkedJvm.hashes(seeds, CHECKOUT)).isEqualTo(here).doesNotHaveDuplicates();
    }

    @Test
    void tracingDoesNotChangeARun() {
        List<Long> times = new ArrayList<>();
        List<String> traced = new ArrayList<>();
        SimulationResult read = simulationRunner.run(simulationRunner.script(7), (atNanos, traceKind, who, what) -> {
            times.add(atNanos);
            traced.add(traceKind + " " + who + " " + what);
        });
        assertThat(read).isEqualTo(simulationRunner.run(simulationRunner.script(7), TraceListener.NONE));
        assertThat(times).isSorted();
        assertThat(traced).anyMatch(line -> line.startsWith("MEMBER m") && line.contains("LEADS term"));
        assertThat(traced).anyMatch(line -> line.startsWith("CLIENT client 1 asks m"));
        assertThat(traced).anyMatch(line -> line.startsWith("MESSAGE m") && line.contains("votes for you in term"));
        assertThat(traced).anyMatch(line -> line.startsWith("FAULT nemesis"));
    }

    /// Every bug that the simulator found is kept as the smallest failing script. The script must
    /// pass now, and fail with the mutant that restores the bug. A mutant loads all classes again, so the
    /// suite tries those of every twelfth script, and `-Dalthing.effort=2` those of all.
    @TestFactory
    Stream<DynamicTest> fixedBugsStayFixed() throws IOException {
        List<RegressionScript> scripts = RegressionScript.all(CHECKOUT);
        assertThat(scripts).isNotEmpty();
        boolean isWhole = Integer.getInteger("althing.effort", 1) > 1;
        return scripts.stream()
                .map(script -> DynamicTest.dynamicTest(
                        script.name(), () -> check(script, isWhole || scripts.indexOf(script) % 12 == 0)));
    }

    private void check(RegressionScript script, boolean triesMutants) {
        assertThat(simulationRunner.run(script.text(), TraceListener.NONE).failure())
                .isNull();
        for (String name : triesMutants ? script.mutants() : List.<String>of()) {
            SimulationRunner buggy = patchCompiler.runner(mutant(name));
            boolean isNoticed = script.variants().stream()
                    .anyMatch(variant -> !buggy.run(variant, TraceListener.NONE).isGood());
            assertThat(isNoticed)
                    .as("the script fails with the mutant %s", name)
                    .isTrue();
        }
    }

    private static Patch mutant(String name) {
        return PatchFile.of(Patch.Kind.MUTANT).stream()
                .filter(each -> each.name().equals(name))
                .findFirst()
                .orElseThrow();
    }

    @Test
    void everyMutantCompiles() {
        List<Patch> mutants = PatchFile.of(Patch.Kind.MUTANT);
        assertThat(mutants).hasSizeGreaterThanOrEqualTo(40);
        assertThat(mutants.stream().map(Patch::name)).doesNotHaveDuplicates();
        patchCompiler.check(mutants);
    }

    /// [SimulationCommandTest] tests that a run of many seeds finds bugs.
    @Test
    void aFailingScriptIsReduced() throws IOException {
        String small = Files.readString(Path.of("src/test/scripts/directories-forgotten.script"));
        SimulationRunner buggy = patchCompiler.runner(mutant("directories-forgotten"));
        StringBuilder large = new StringBuilder(small);
        for (int i = 1; i <= 5; i++) {
            large.append("at %d heal 1 0%n".formatted(i * 100_000_000L));
        }

        SimulationResult smallest = Shrinker.shrink(buggy, large.toString()).orElseThrow();

        assertThat(smallest.isGood()).isFalse();
        assertThat(smallest.script()).doesNotContain("heal").contains("wipe");
        assertThat(simulationRunner.run(smallest.script(), TraceListener.NONE).failure())
                .as("the script passes without the bug")
                .isNull();
    }
}
