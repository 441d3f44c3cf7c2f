package io.althing.node.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.node.environment.RunPromise;
import io.althing.node.environment.Standing;
import io.althing.raft.Promise;
import io.althing.raft.log.LogPosition;
import org.junit.jupiter.api.Test;

class RunHistoryTest {
    private static final Standing INTACT = new Standing.Intact();
    private static final Standing ABSTAINING = new Standing.Abstaining();

    /// The first run has ended with the entry 10 of term 2.
    private final RunHistory twoRuns = started(started(RunHistory.EMPTY, 101, 1, 1), 102, 2, 10);

    private static RunHistory started(RunHistory before, long runId, long term, long index) {
        return before.started(runId, new Promise(term, false, index), new LogPosition(term, index));
    }

    private static RunPromise acknowledged(long runNumber, long runId, long term, long index) {
        return new RunPromise(runNumber, runId, new Promise(term, false, index));
    }

    /// Checks a promise after the last run has reached the entry 50 of term 2.
    private static Standing check(RunHistory history, RunPromise remembered) {
        RunPromise now = history.runs().getLast().start().merge(new Promise(2, false, 50));
        return history.check(remembered, new RunHistory.Run(now, new LogPosition(2, 50)));
    }

    @Test
    void aPromiseIsComparedWithTheStartAfterItsRun() {
        assertThat(check(twoRuns, acknowledged(1, 101, 2, 10))).isEqualTo(INTACT);
        assertThat(check(twoRuns, acknowledged(1, 101, 2, 11))).isEqualTo(ABSTAINING);
        assertThat(check(twoRuns, new RunPromise(1, 101, new Promise(2, true, 0))))
                .isEqualTo(ABSTAINING);
        assertThat(check(twoRuns, RunPromise.NONE)).isEqualTo(INTACT);
    }

    @Test
    void anUnknownRunShowsACopyFromBeforeThatRun() {
        assertThat(check(twoRuns, acknowledged(2, 999, 2, 10))).isEqualTo(ABSTAINING);
        assertThat(check(twoRuns, acknowledged(7, 999, 2, 10))).isEqualTo(ABSTAINING);
    }

    @Test
    void aPromiseOfTheCurrentRunShowsThatTheMemoryWasRevertedToo() {
        assertThat(check(twoRuns, acknowledged(2, 102, 2, 50))).isEqualTo(INTACT);
        assertThat(check(twoRuns, acknowledged(2, 102, 2, 51))).isEqualTo(ABSTAINING);
    }

    @Test
    void rejoiningSettlesOnlyEarlierPromises() {
        RunHistory rejoined = twoRuns.abstaining().rejoined(new LogPosition(2, 30));
        assertThat(check(rejoined, acknowledged(1, 101, 2, 29))).isEqualTo(INTACT);
        assertThat(check(rejoined, acknowledged(3, 999, 2, 30))).isEqualTo(ABSTAINING);
    }

    @Test
    void onlyAVoteThatALeaderHasFollowedComesTooLate() {
        RunPromise forgotten = acknowledged(1, 101, 2, 11);
        assertThat(check(twoRuns.reached(new Promise(3, true, 0)), forgotten)).isEqualTo(ABSTAINING);
        assertThat(check(twoRuns.reached(new Promise(3, true, 11)), forgotten))
                .isEqualTo(new Standing.VotedSince(new LogPosition(2, 10)));
    }

    @Test
    void theOldestRunsAreDroppedAndAccuseNoMember() {
        RunHistory history = twoRuns;
        for (int run = 0; run < RunHistory.RUNS_MAX; run++) {
            history = started(history, 200 + run, 2, 10);
        }
        assertThat(history.runs()).hasSize(RunHistory.RUNS_MAX);
        assertThat(check(history, acknowledged(2, 102, 2, 10))).isEqualTo(INTACT);
    }
}
