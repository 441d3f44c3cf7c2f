package io.althing.simulation.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.simulation.Simulation;
import io.althing.simulation.cluster.OldCopyRun;
import io.althing.simulation.run.TraceListener;
import io.althing.simulation.script.SimFaultKind;
import io.althing.simulation.script.SimulationScript;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// `-Dcopies.from=7 -Dcopies.seeds=7 -Dcopies.trace=true` repeats one seed of the thorough test, and
/// prints its events.
class OldCopySimulationTest {
    private static final TraceListener TRACE = Boolean.getBoolean("copies.trace")
            ? (nanos, _, who, what) -> System.out.printf("%.4f %s %s%n", nanos / 1e9, who, what)
            : TraceListener.NONE;

    @Test
    void membersWithOldCopiesRejoinAndTheAdviceLosesNothing() {
        assertThat(runSeeds(1, 3)).contains("rejoined");
    }

    @Test
    @Tag("thorough")
    void manySeedsReachEachMessageAndEachRemedy() {
        assertThat(runSeeds(Long.getLong("copies.from", 1), Long.getLong("copies.seeds", 500)))
                .contains(
                        "stale entries",
                        "most members reverted",
                        "possible message",
                        "kept the stopped member",
                        "kept the running cluster");
    }

    /// The main simulator has all features and all other faults.
    @Test
    @Tag("extended")
    void allFeaturesSurviveAnOldCopy() {
        long reverts = 0;
        for (long seed = SimulationScript.FIRST_OLD_COPY_SEED; reverts == 0; seed++) {
            assertThat(seed).as("a seed with the fault").isLessThan(SimulationScript.FIRST_OLD_COPY_SEED + 200);
            SimulationScript script = SimulationScript.draw(seed);
            if (script.scheduledFaults().stream().anyMatch(fault -> fault.simFaultKind() == SimFaultKind.OLD_COPY)) {
                var result = Simulation.run(script, TraceListener.NONE);
                assertThat(result.failure())
                        .as("./althing sim --seed %d --trace", seed)
                        .isNull();
                reverts += result.faults().getOrDefault(SimFaultKind.OLD_COPY.name(), 0L);
            }
        }
    }

    /// These are the runs of `./althing sim --seeds 50`. The members check each other's promises in
    /// all of them, also in those without an old copy.
    @Test
    @Tag("thorough")
    void theFirstSeedsWithAllFaultsAndChecksPass() {
        long first = SimulationScript.FIRST_COMPLETE_SEED;
        for (long seed = first; seed < first + 50; seed++) {
            var result = Simulation.run(SimulationScript.draw(seed), TraceListener.NONE);
            assertThat(result.failure())
                    .as("./althing sim --seed %d --trace", seed)
                    .isNull();
        }
    }

    private Set<String> runSeeds(long first, long last) {
        Set<String> reached = new TreeSet<>();
        List<String> failures = new ArrayList<>();
        for (long seed = first; seed <= last; seed++) {
            try {
                reached.addAll(run(seed));
            } catch (AssertionError e) {
                failures.add("seed " + seed + ": " + e.getMessage());
            }
        }
        assertThat(failures).isEmpty();
        return reached;
    }

    /// Runs one seed, also for [ModuleMutantsTest].
    Set<String> run(long seed) {
        return OldCopyRun.run(seed, TRACE);
    }
}
