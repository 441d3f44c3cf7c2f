package io.althing.chaos.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.chaos.fault.FaultKind;
import io.althing.chaos.load.CallTimeline;
import io.althing.chaos.load.Statistic;
import java.util.List;
import org.junit.jupiter.api.Test;

class ChaosReportTest {
    private final RunTimeline runTimeline = new RunTimeline(0);

    private String page() {
        return ChaosReport.of(new ChaosResult(
                "./althing chaos --faults pause",
                1,
                3,
                1_000,
                3,
                100,
                50,
                0,
                400,
                0,
                List.of(new Statistic("locks <handed> over", "17")),
                1,
                runTimeline,
                List.of(new CallTimeline.Second(90, 1_000, 9_000), new CallTimeline.Second(0, 0, 0))));
    }

    private void happened(FaultKind kind, long gapMillis, boolean isOverlapped) {
        runTimeline.addFault(new RunTimeline.FaultRecord(kind, "hit <m1>", 1, 2, gapMillis, 1, 0.5, isOverlapped));
    }

    @Test
    void aPassedRunShowsItsResult() {
        happened(FaultKind.PAUSE, 1_200, false);
        assertThat(page())
                .contains("Passed: 1 faults, 0 findings")
                .contains("1.20 s")
                .contains("locks &lt;handed&gt; over</td><td class=\"n\">17")
                .contains("hit &lt;m1&gt;")
                .doesNotContain("hit <m1>");
    }

    @Test
    void findingsComeFirst() {
        runTimeline.addFinding(61_000_000_000L, "a write is lost");
        assertThat(page()).contains("Failed: 0 faults, 1 findings").contains("1:01.0  a write is lost");
    }

    @Test
    void skippedFaultsAreListed() {
        runTimeline.skipped("clock is skipped: needs libfaketime");
        assertThat(page()).contains("clock is skipped: needs libfaketime");
    }

    @Test
    void thePageIsSelfContained() {
        assertThat(page().replace("http://www.w3.org/2000/svg", ""))
                .doesNotContain("http")
                .doesNotContain("<script")
                .doesNotContain("<link");
    }

    @Test
    void gapsExcludeOverlappedFaults() {
        for (long gap = 1; gap <= 100; gap++) {
            happened(FaultKind.KILL_LEADER, gap, false);
        }
        happened(FaultKind.KILL_LEADER, 9_000, true);
        assertThat(AvailabilityGaps.byKind(runTimeline.faults()))
                .containsOnlyKeys(FaultKind.KILL_LEADER)
                .containsValue(new AvailabilityGaps(100, 50, 99, 100, 1));
    }

    @Test
    void aLeaderPeriodIsRecordedOnce() {
        runTimeline.leaderObserved(1, 0, 2);
        runTimeline.leaderObserved(2, 0, 2);
        runTimeline.leaderObserved(3, -1, 0);
        runTimeline.leaderObserved(4, -1, 0);
        runTimeline.leaderObserved(5, 1, 3);
        assertThat(runTimeline.leaderPeriods())
                .extracting(RunTimeline.LeaderPeriod::leader)
                .containsExactly(0, -1, 1);
    }
}
