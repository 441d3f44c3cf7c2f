package io.althing.simulation.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.feature.transactions.simulation.CommitCommand;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

/// `docs/understand/two-phase-commit.md` describes what the scenarios show.
class CommitCommandTest {
    private static String run(int code, String... scenarios) {
        SilentLogs.disable();
        var out = new ByteArrayOutputStream();
        assertThat(new CommitCommand(new PrintStream(out, true, StandardCharsets.UTF_8)).run(List.of(scenarios)))
                .isEqualTo(code);
        return out.toString(StandardCharsets.UTF_8);
    }

    @Test
    void loneCoordinatorOfTwoPhaseCommitBlocksItsParticipants() {
        assertThat(run(0, "two-phase-crash")).contains("Both accounts agree: ROLLED_BACK", "locked for up to 60.0 s");
    }

    @Test
    void threePhaseCommitDoesNotBlockButBreaksWhenAMessageIsLate() {
        assertThat(run(0, "three-phase-crash")).contains("Both accounts agree: ROLLED_BACK", "locked for up to 1.0 s");
        assertThat(run(0, "three-phase-delay")).contains("THE ACCOUNTS DISAGREE: COMMITTED and ROLLED_BACK");
    }

    @Test
    void replicatedDecisionOutlivesItsCoordinator() {
        assertThat(run(0, "replicated-crash", "replicated-partition"))
                .contains("crashes", "cuts m")
                .doesNotContain("locked for 0.0 s")
                .containsPattern("(?s)agree: COMMITTED.*agree: COMMITTED");
    }

    @Test
    void unknownScenarioIsAnsweredWithTheList() {
        assertThat(run(2, "four-phase")).contains("three-phase-delay");
    }
}
