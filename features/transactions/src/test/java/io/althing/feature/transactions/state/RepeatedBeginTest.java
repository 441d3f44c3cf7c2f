package io.althing.feature.transactions.state;

import static io.althing.feature.transactions.state.TransactionFixture.KEEP_MILLIS;
import static io.althing.feature.transactions.state.TransactionFixture.begin;
import static io.althing.feature.transactions.state.TransactionFixture.commit;
import static io.althing.feature.transactions.state.TransactionFixture.rollBack;
import static io.althing.feature.transactions.state.TransactionFixture.saga;
import static io.althing.feature.transactions.state.TransactionFixture.spec;
import static org.assertj.core.api.Assertions.assertThat;

import io.althing.feature.transactions.state.TransactionOperation.AddBranch;
import io.althing.feature.transactions.state.TransactionOperation.Begin;
import io.althing.feature.transactions.state.TransactionOperation.ReportSaga;
import io.althing.feature.transactions.state.TransactionOperation.RunDue;
import io.althing.feature.transactions.state.model.BranchSpec;
import io.althing.feature.transactions.state.model.TransactionKind;
import io.althing.feature.transactions.state.model.TransactionState;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.command.Command;
import io.althing.store.command.ModuleResponse;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// The id and the outcome of a transaction are known for the whole retention, however many others
/// end meanwhile.
class RepeatedBeginTest {
    private final TransactionFixture log = new TransactionFixture();

    private void raiseLevel() {
        log.apply(new Command.RaiseFeatureLevel(FeatureLevel.SECOND));
    }

    /// Ends so many other transactions that the details of all earlier ones are due for deletion.
    private void endManyOthers() {
        log.checkEvery = Integer.MAX_VALUE;
        log.nowMillis++;
        for (int i = 0; i < TransactionsModule.OVER_MAX + 100; i += 100) {
            log.done(
                    IntStream.range(i, i + 100).mapToObj(n -> saga("other" + n)).toArray(Begin[]::new));
        }
    }

    @Test
    void aRepetitionGetsTheFirstResponse() {
        raiseLevel();
        Begin transfer = saga("transfer", spec("withdraw"));
        ModuleResponse first = log.send(transfer);
        log.nowMillis++;
        log.run();
        assertThat(log.send(transfer)).isEqualTo(first);
    }

    @Test
    void outcomesOutlastTheDetailsUntilTheRetentionEnds() {
        // This one ends before the cluster has the level, as in an upgrade.
        Begin transfer = saga("transfer", spec("withdraw"), spec("deposit", "withdraw"));
        ModuleResponse first = log.send(transfer);
        log.run();
        raiseLevel();
        Begin order = begin("order", TransactionKind.TCC, spec("stock"));
        log.done(order, new AddBranch("order", spec("added")), rollBack("order"));
        log.done(
                begin("seata", TransactionKind.SEATA_SAGA, spec("machine")),
                new ReportSaga("seata", TransactionState.COMMITTED, ""));
        log.run();
        long endedMillis = log.nowMillis;
        endManyOthers();
        log.run();
        log.calls.clear();

        log.nowMillis = endedMillis + KEEP_MILLIS - 1;
        log.done(new RunDue(KEEP_MILLIS));
        assertThat(log.reader().branches("transfer")).isEmpty();
        assertThat(log.send(transfer)).isEqualTo(first);
        log.withoutEffect(transfer, commit("transfer"), order, rollBack("order"));
        log.run();
        assertThat(log.calls).isEmpty();
        assertThat(log.state("transfer")).isEqualTo(TransactionState.COMMITTED);
        assertThat(log.state("order")).isEqualTo(TransactionState.ROLLED_BACK);
        assertThat(log.refusal(saga("transfer", spec("withdraw")))).isEqualTo(TransactionRefusal.EXISTS);
        assertThat(log.refusal(rollBack("transfer"))).isEqualTo(TransactionRefusal.DECIDED);
        assertThat(log.refusal(commit("order"))).isEqualTo(TransactionRefusal.DECIDED);
        log.done(new ReportSaga("seata", TransactionState.ROLLED_BACK, "compensated later"));
        assertThat(log.state("seata")).isEqualTo(TransactionState.ROLLED_BACK);
        log.user = "bob";
        assertThat(log.refusal(transfer)).isEqualTo(TransactionRefusal.EXISTS);

        log.nowMillis += 2 + TransactionReader.OUTCOMES_DELAY_MILLIS;
        log.run();
        assertThat(log.store.keys(TransactionsModule.NUMBER).liveBytes()).isZero();
    }

    @Test
    void aTransactionIsRecognisedWhileItsDetailsAreBeingDeleted() {
        raiseLevel();
        log.checkEvery = Integer.MAX_VALUE;
        Begin large = begin("large", TransactionKind.TCC, spec("first"));
        ModuleResponse first = log.send(large);
        for (int i = 0; i < 600; i++) {
            log.done(new AddBranch("large", spec("b" + i)));
        }
        log.done(commit("large"));
        log.run();
        endManyOthers();
        log.done(new RunDue(KEEP_MILLIS));
        assertThat(log.transaction("large").branches())
                .as("its row is still there")
                .isEqualTo(601);
        assertThat(log.reader().specs("large").map(BranchSpec::name)).doesNotContain("first");
        assertThat(log.send(large)).isEqualTo(first);
        log.run();
        assertThat(log.transaction("large").branches()).isZero();
        assertThat(log.send(large)).isEqualTo(first);
    }
}
