package io.althing.feature.transactions.state;

import static io.althing.feature.transactions.state.TransactionFixture.begin;
import static io.althing.feature.transactions.state.TransactionFixture.commit;
import static io.althing.feature.transactions.state.TransactionFixture.report;
import static io.althing.feature.transactions.state.TransactionFixture.saga;
import static io.althing.feature.transactions.state.TransactionFixture.spec;
import static org.assertj.core.api.Assertions.assertThat;

import io.althing.feature.transactions.state.model.BranchTimes;
import io.althing.feature.transactions.state.model.TransactionKind;
import org.junit.jupiter.api.Test;

class BranchTimesTest {
    private final TransactionFixture log = new TransactionFixture();

    /// Reports the outcome of a branch's call 200 ms later, and returns that time.
    private long answer(String branch, boolean isRefused, boolean isFailed) {
        log.nowMillis += 200;
        log.done(report(log.due(branch), isRefused, isFailed));
        return log.nowMillis;
    }

    @Test
    void aStepLastsThroughItsRepetitionsAndCompensationsFollowEachOther() {
        long began = log.nowMillis;
        log.done(saga("t", spec("a"), spec("b", "a"), spec("c", "b")));
        answer("a", false, true);
        assertThat(log.branch("t", "a").times()).isEqualTo(new BranchTimes(began, 0, began, 0, 0, 0));
        long done = answer("a", false, false);
        long refused = answer("b", true, false);
        long undone = answer("b", false, false);
        long ended = answer("a", false, false);

        assertThat(log.branch("t", "a").times()).isEqualTo(new BranchTimes(began, 0, began, done, undone, ended));
        assertThat(log.branch("t", "b").times()).isEqualTo(new BranchTimes(began, 0, done, refused, refused, undone));
        assertThat(log.branch("t", "c").times()).isEqualTo(BranchTimes.added(began));
    }

    @Test
    void aTryLastsUntilItsFirstReport() {
        long added = log.nowMillis;
        log.done(begin("t", TransactionKind.TCC, spec("a")));
        log.nowMillis += 30;
        log.done(new TransactionOperation.ReportTry("t", "a", true, ""));
        log.nowMillis += 20;
        log.done(new TransactionOperation.ReportTry("t", "a", true, ""), commit("t"));
        long confirmed = answer("a", false, false);

        assertThat(log.branch("t", "a").times())
                .isEqualTo(new BranchTimes(added, added + 30, added + 50, confirmed, 0, 0));
    }
}
