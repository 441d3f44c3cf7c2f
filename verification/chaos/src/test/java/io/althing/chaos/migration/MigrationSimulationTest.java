package io.althing.chaos.migration;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.simulation.patch.Patch;
import io.althing.simulation.patch.PatchCompiler;
import io.althing.simulation.patch.PatchFile;
import java.lang.reflect.InvocationTargetException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.LongFunction;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Runs seeds of [MigrationSimulation] and of [ServicesSimulation]. `-Dalthing.seed=N` repeats one
/// of them.
class MigrationSimulationTest {
    private static final int EFFORT = Integer.getInteger("althing.effort", 1);
    private static final int MUTANT_SEEDS_MAX = 400;

    private static SortedMap<String, Integer> run(LongFunction<SortedMap<String, Integer>> simulation, int seeds) {
        SortedMap<String, Integer> counts = new TreeMap<>();
        Long only = Long.getLong("althing.seed");
        (only == null ? LongStream.rangeClosed(1, seeds) : LongStream.of(only))
                .forEach(seed ->
                        simulation.apply(seed).forEach((event, count) -> counts.merge(event, count, Integer::sum)));
        return counts;
    }

    @Test
    @Tag("extended")
    void noClientIsMisledAndNoWriteIsLost() {
        assertThat(run(MigrationSimulation::run, 8 * EFFORT))
                .containsKeys("follower phase: switched", "follower phase: rolling-back");
    }

    @Test
    void aSeedAlwaysGivesTheSameRun() {
        assertThat(MigrationSimulation.run(3)).isEqualTo(MigrationSimulation.run(3));
        assertThat(ServicesSimulation.run(3)).isEqualTo(ServicesSimulation.run(3));
    }

    @Test
    void callersKeepFindingEachInstance() {
        assertThat(run(ServicesSimulation::run, 8 * EFFORT))
                .containsKeys("follower phase: switched", "follower phase: rolling-back");
    }

    @Test
    @Tag("thorough")
    void manySeedsReachEachLossOfARegistry() {
        assertEachLoss(run(ServicesSimulation::run, 300 * EFFORT));
    }

    @Test
    @Tag("thorough")
    void manySeedsReachEachKindOfLoss() {
        SortedMap<String, Integer> counts = run(MigrationSimulation::run, 500 * EFFORT);
        assertEachLoss(counts);
        assertThat(counts)
                .containsKeys(
                        "the source comes back older in the phase COPYING",
                        "the source comes back older in the phase SWITCHING",
                        "the source comes back older in the phase ROLLING_BACK",
                        "follower ends: REPLACED");
    }

    @Test
    @Tag("thorough")
    void eachMutantIsFound() throws ReflectiveOperationException {
        var compiler = new PatchCompiler(Path.of("../.."));
        List<Patch> mutants = PatchFile.read("/io/althing/chaos/migration/mutants.txt");
        assertThat(mutants).isNotEmpty();
        List<String> survivors = new ArrayList<>();
        for (Patch mutant : mutants) {
            if (!isFound(mutant, compiler.runner(mutant).getClass().getClassLoader())) {
                survivors.add(mutant.name());
            }
        }
        assertThat(survivors).isEmpty();
    }

    private static boolean isFound(Patch mutant, ClassLoader classes) throws ReflectiveOperationException {
        Class<?> simulation =
                mutant.name().startsWith("services-") ? ServicesSimulation.class : MigrationSimulation.class;
        var run = classes.loadClass(simulation.getName()).getDeclaredMethod("run", long.class);
        run.setAccessible(true);
        for (long seed = 1; seed <= MUTANT_SEEDS_MAX; seed++) {
            try {
                run.invoke(null, seed);
            } catch (InvocationTargetException e) {
                if (String.valueOf(e.getCause().getMessage())
                        .startsWith(mutant.description().split(":", -1)[0])) {
                    System.out.println(mutant.name() + " is found by the seed " + seed);
                    return true;
                }
            }
        }
        return false;
    }

    private static void assertEachLoss(SortedMap<String, Integer> counts) {
        for (String side : List.of("the source", "the cluster")) {
            for (String loss : List.of("older", "empty", "as another")) {
                for (String phase : List.of("FOLLOWING", "SWITCHED")) {
                    assertThat(counts).containsKey(side + " comes back " + loss + " in the phase " + phase);
                }
            }
        }
    }
}
