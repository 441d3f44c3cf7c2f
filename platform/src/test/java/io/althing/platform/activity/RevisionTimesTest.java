package io.althing.platform.activity;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class RevisionTimesTest {
    private final RevisionTimes times = new RevisionTimes();

    @Test
    void theTimeOfARevisionIsWhenItWasFirstSeen() {
        times.record(10, 1_000);
        times.record(12, 2_000);
        times.record(12, 3_000);
        times.record(20, 4_000);
        assertThat(times.firstSeenMillis(10, 9_000))
                .as("older than the first sample")
                .isZero();
        assertThat(times.firstSeenMillis(11, 9_000)).isEqualTo(2_000);
        assertThat(times.firstSeenMillis(12, 9_000)).isEqualTo(2_000);
        assertThat(times.firstSeenMillis(15, 9_000)).isEqualTo(4_000);
        assertThat(times.firstSeenMillis(21, 9_000))
                .as("newer than the last sample")
                .isEqualTo(9_000);
    }

    @Test
    void samplesAreBoundedAndGetLessExact() {
        int seconds = 100_000;
        for (int i = 1; i <= seconds; i++) {
            times.record(10L * i, 1_000L * i);
        }
        for (int i = 2; i <= seconds; i += 997) {
            // 4096 samples, after several halvings.
            assertThat(times.firstSeenMillis(10L * i, 0) - 1_000L * i).isBetween(0L, 64_000L);
        }
    }
}
