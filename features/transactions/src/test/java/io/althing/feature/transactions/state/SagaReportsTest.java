package io.althing.feature.transactions.state;

import static io.althing.feature.transactions.state.TransactionFixture.begin;
import static io.althing.feature.transactions.state.TransactionFixture.rollBack;
import static io.althing.feature.transactions.state.TransactionFixture.spec;
import static io.althing.feature.transactions.state.model.TransactionState.COMMITTED;
import static io.althing.feature.transactions.state.model.TransactionState.COMMITTING;
import static io.althing.feature.transactions.state.model.TransactionState.ROLLED_BACK;
import static io.althing.feature.transactions.state.model.TransactionState.ROLLING_BACK;
import static org.assertj.core.api.Assertions.assertThat;

import io.althing.feature.transactions.state.model.BranchState;
import io.althing.feature.transactions.state.model.TransactionKind;
import io.althing.feature.transactions.state.model.TransactionState;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class SagaReportsTest {
    private final TransactionFixture log = new TransactionFixture();

    @BeforeEach
    void start() {
        log.done(begin("t", TransactionKind.SEATA_SAGA, spec("engine")));
    }

    private void report(TransactionState state) {
        log.done(new TransactionOperation.ReportSaga("t", state, ""));
    }

    private void runAfter(long millis) {
        log.nowMillis += millis;
        log.run();
    }

    @Test
    void aSagaThatHasEndedGetsNoCallButItsEndCanChange() {
        report(COMMITTED);
        report(ROLLING_BACK);
        runAfter(60_000);
        assertThat(log.calls).isEmpty();
        assertThat(log.state("t")).isEqualTo(COMMITTED);
        report(ROLLED_BACK);
        assertThat(log.state("t")).isEqualTo(ROLLED_BACK);
        assertThat(log.branchStates("t")).containsExactly(BranchState.UNDONE);
    }

    @Test
    void aSagaThatKeepsFailingIsContinuedPastItsTimeoutAndGetsStuck() {
        log.failing.add("+engine");
        for (int i = 0; i < 3; i++) {
            report(COMMITTING);
            assertThat(log.due()).isEmpty();
            runAfter(60_000);
        }
        assertThat(log.calls).containsExactly("+engine", "+engine", "+engine");
        assertThat(log.transaction("t").stuck()).isEqualTo(1);
        report(COMMITTED);
        assertThat(log.transaction("t").stuck()).isZero();
    }

    @Test
    void theRollbackOfAnOperatorIsNotUndoneByAFailedAttempt() {
        report(COMMITTING);
        log.done(rollBack("t"));
        report(COMMITTING);
        runAfter(100);
        assertThat(log.calls).containsExactly("-engine");
        assertThat(log.state("t")).isEqualTo(ROLLED_BACK);
    }
}
