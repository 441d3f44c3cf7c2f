package io.althing.chaos.lock;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class RevisionClockTest {
    @Test
    void aRevisionExistsWhenALaterOneIsObserved() {
        RevisionClock revisionClock = new RevisionClock();
        revisionClock.observed(300, 12);
        revisionClock.observed(100, 10);
        revisionClock.observed(200, 9);
        RevisionClock.ObservedTimes observedTimes = revisionClock.takeObservedTimes();
        assertThat(observedTimes.atLatestNanos(9)).isEqualTo(100);
        assertThat(observedTimes.atLatestNanos(11)).isEqualTo(300);
        assertThat(observedTimes.atLatestNanos(13)).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void aNewLeaderIsObservedBetweenTwoRevisions() {
        RevisionClock.ObservedTimes observedTimes = new RevisionClock.ObservedTimes(
                new TreeMap<>(Map.of(1L, 10L, 2L, 20L, 3L, 30L)), List.of(), List.of(25L));
        assertThat(observedTimes.hasNewLeader(1, 2)).isFalse();
        assertThat(observedTimes.hasNewLeader(2, 3)).isTrue();
    }

    @Test
    void disruptionsRestartADeadline() {
        RevisionClock.ObservedTimes observedTimes = new RevisionClock.ObservedTimes(
                new TreeMap<>(),
                List.of(
                        new RevisionClock.Disruption(0, 90),
                        new RevisionClock.Disruption(205, 220),
                        new RevisionClock.Disruption(150, 180)),
                List.of());
        assertThat(observedTimes.dueNanos(100, 40)).isEqualTo(140);
        assertThat(observedTimes.dueNanos(100, 60)).as("two in a row").isEqualTo(280);
        assertThat(observedTimes.dueNanos(80, 10)).as("under way").isEqualTo(100);
    }
}
