package io.althing.feature.kubernetes.controller.workload;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class CreationPaceTest {
    private final CreationPace pace = new CreationPace();

    private long waitMillis(String team, String workload, int pods, long nowMillis) {
        return pace.acquire(team, workload, pods * (40L << 10), nowMillis);
    }

    @BeforeEach
    void useUpTheBurst() {
        assertThat(waitMillis("shop", "first", 500, 0)).isZero();
    }

    @Test
    void otherTeamsAndSmallStepsDoNotWait() {
        assertThat(waitMillis("shop", "a", 5, 0)).isEqualTo(2_000);
        assertThat(waitMillis("shop", "b", 4, 0)).isZero();
        assertThat(waitMillis("bank", "c", 100, 0)).isZero();
    }

    @Test
    void aWorkloadKeepsItsTurnAndPaysOnceForItsLargestSize() {
        assertThat(waitMillis("shop", "a", 50, 0)).isEqualTo(2_000);
        assertThat(waitMillis("shop", "a", 100, 500)).isEqualTo(1_500);
        assertThat(waitMillis("shop", "b", 100, 2_000)).isEqualTo(2_000);
        assertThat(waitMillis("shop", "a", 100, 2_000)).isZero();
        assertThat(waitMillis("shop", "a", 100, 2_000)).isEqualTo(4_000);
    }

    @Test
    void workloadsThatWereDeletedWhileTheyWaitedLeaveOnlyAShortDelay() {
        for (int i = 0; i < 600; i++) {
            assertThat(waitMillis("shop", "deleted" + i, 100, 0)).isBetween(2_000L, 30_000L);
        }
        assertThat(waitMillis("shop", "a", 100, 32_000)).isZero();
    }
}
