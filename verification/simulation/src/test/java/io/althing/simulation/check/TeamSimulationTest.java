package io.althing.simulation.check;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Runs seeds of [TeamSimulation]. `-Dteams.seeds=N` sets their number.
class TeamSimulationTest {
    @Test
    @Tag("extended")
    void teamsDoWhatTheModelSays() {
        assertThat(run(1)).contains("Put DONE", "Put DENIED", "GrantRole DENIED");
    }

    @Test
    @Tag("thorough")
    void manySeedsReachEachVerdict() {
        int seeds = Integer.getInteger("teams.seeds", 150);
        Set<String> reached = new TreeSet<>();
        List<String> failures = new ArrayList<>();
        for (long seed = 1; seed <= seeds; seed++) {
            try {
                reached.addAll(run(seed));
            } catch (AssertionError e) {
                failures.add("seed " + seed + ": " + e.getMessage());
            }
        }
        System.out.println(seeds + " seeds, " + failures.size() + " failed; they reached " + reached);
        assertThat(failures).isEmpty();
        assertThat(reached).contains("Read DENIED", "Put OVER_LIMIT");
        assertThat(reached)
                .filteredOn(each -> each.endsWith(" DENIED"))
                .allMatch(each -> reached.contains(each.replace("DENIED", "DONE")));
    }

    /// Runs one seed, also for [ModuleMutantsTest].
    Set<String> run(long seed) {
        return TeamSimulation.run(seed);
    }
}
