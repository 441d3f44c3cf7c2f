package io.althing.node.standby;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.store.cluster.StandbyState;
import org.junit.jupiter.api.Test;

class PromotionStepsTest {
    @Test
    void theTimeSinceAStopDoesNotShortenTheWaitForLocks() {
        var progress = new StandbyState.Progress(5, 1_000, 1_000, 5);
        var standby = new StandbyState(7, null, progress, StandbyState.Need.ENTRIES, 0, "", null, 0, 0);

        assertThat(PromotionSteps.silentMillis(standby.withProblem("no connection"), 61_000))
                .isEqualTo(60_000);
        assertThat(PromotionSteps.silentMillis(standby.withProblem(StandbyState.STOPPED + "gone back"), 61_000))
                .isZero();
    }
}
