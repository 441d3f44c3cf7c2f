package io.althing.simulation.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.simulation.cluster.HealingRun;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class HealingSimulationTest {
    @Test
    @Tag("extended")
    void theClusterFollowsItsListAndReplacesLostDisks() {
        assertThat(runSeeds(3)).contains("resized to 5", "voter lost");
    }

    @Test
    void aRemovedMemberThatKnowsNoCurrentPeerJoinsAgain() {
        HealingRun.returnAfterAllPeersWereReplaced(1);
    }

    @Test
    void aLostVoterIsReplacedWhileAnAddedMemberHasNotStarted() {
        run(186);
    }

    @Test
    @Tag("thorough")
    void theClusterHealsInManySeeds() {
        assertThat(runSeeds(Integer.getInteger("healing.seeds", 500)))
                .contains("resized to 3", "old disk joined", "joining member lost");
    }

    private Set<String> runSeeds(int count) {
        Set<String> reached = new TreeSet<>();
        List<String> failures = new ArrayList<>();
        for (long seed = Long.getLong("healing.from", 1); seed <= count; seed++) {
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
        return HealingRun.run(seed);
    }
}
