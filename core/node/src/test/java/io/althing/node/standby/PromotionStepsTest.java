package io.althing.node.standby;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.store.cluster.StandbyState;
import org.junit.jupiter.api.Test;

class PromotionStepsTest {
    @Test
    void theTimeSinceAStopDoesNotShortenTheWaitForLocks() {
        var progress = new StandbyState.Progress(5, 1_000, 1_000, 5);
        var standby = new StandbyState(7, null, progress, StandbyState.Need.ENTRIES, 0, "", null, 0, 0);

        var silence = new PrimarySilence();
        assertThat(silence.observe(standby, 1_000_000_000L))
                .as("however old the date of the contact is")
                .isZero();
        assertThat(silence.observe(standby.withProblem("no connection"), 61_000_000_000L))
                .hasSeconds(60);
        assertThat(silence.observe(standby.withProblem(StandbyState.STOPPED + "gone back"), 61_000_000_000L))
                .isZero();
    }
}
