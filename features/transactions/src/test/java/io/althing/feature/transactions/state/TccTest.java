package io.althing.feature.transactions.state;

import static io.althing.feature.transactions.state.TransactionFixture.begin;
import static io.althing.feature.transactions.state.TransactionFixture.call;
import static io.althing.feature.transactions.state.TransactionFixture.commit;
import static io.althing.feature.transactions.state.TransactionFixture.rollBack;
import static io.althing.feature.transactions.state.TransactionFixture.spec;
import static org.assertj.core.api.Assertions.assertThat;

import io.althing.feature.transactions.state.model.BranchSpec;
import io.althing.feature.transactions.state.model.BranchState;
import io.althing.feature.transactions.state.model.TransactionKind;
import io.althing.feature.transactions.state.model.TransactionState;
import io.althing.feature.transactions.state.model.TryState;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import java.util.List;
import org.junit.jupiter.api.Test;

class TccTest {
    private final TransactionFixture log = new TransactionFixture();

    private static TransactionOperation add(String id, String branch) {
        return new TransactionOperation.AddBranch(id, spec(branch));
    }

    private static TransactionOperation tried(String id, String branch, boolean isDone) {
        return new TransactionOperation.ReportTry(id, branch, isDone, "said so");
    }

    @Test
    void allBranchesAreConfirmed() {
        log.done(begin("t", TransactionKind.TCC));
        log.done(add("t", "order"), tried("t", "order", true), add("t", "stock"));
        assertThat(log.due()).isEmpty();
        log.done(commit("t"));
        log.withoutEffect(commit("t"));
        assertThat(log.refusal(rollBack("t"))).isEqualTo(TransactionRefusal.DECIDED);
        assertThat(log.refusal(add("t", "late"))).isEqualTo(TransactionRefusal.DECIDED);
        log.run();
        assertThat(log.calls).containsExactlyInAnyOrder("+order", "+stock");
        assertThat(log.state("t")).isEqualTo(TransactionState.COMMITTED);
        log.withoutEffect(commit("t"));
    }

    @Test
    void allBranchesAreCancelledWithWhatIsKnownOfTheirTry() {
        log.done(begin("t", TransactionKind.TCC, spec("order"), spec("stock"), spec("account")));
        log.done(tried("t", "order", true), tried("t", "stock", false));
        log.done(rollBack("t"));
        assertThat(log.due("order").tried()).isEqualTo(TryState.DONE);
        assertThat(log.due("stock").tried()).isEqualTo(TryState.FAILED);
        assertThat(log.due("account").tried()).isEqualTo(TryState.UNKNOWN);
        log.run();
        assertThat(log.branchStates("t")).containsOnly(BranchState.UNDONE);
        assertThat(log.state("t")).isEqualTo(TransactionState.ROLLED_BACK);
    }

    @Test
    void callsGetTheInputThatWasThereAtTheDecision() {
        log.done(begin("t", TransactionKind.TCC, spec("order")));
        log.done(new TransactionOperation.ReplaceInput("t", "order", Bytes.utf8("7 reserved")));
        log.done(commit("t"));
        log.withoutEffect(new TransactionOperation.ReplaceInput("t", "order", Bytes.utf8("late")));
        assertThat(log.due("order").input()).isEqualTo(Bytes.utf8("7 reserved"));
    }

    /// A participant cannot refuse what it has reserved: the call is repeated.
    @Test
    void refusedConfirmIsRepeated() {
        log.done(begin("t", TransactionKind.TCC, spec("order")), commit("t"));
        log.refused.add("+order");
        log.run();
        assertThat(log.state("t")).isEqualTo(TransactionState.COMMITTING);
        log.refused.clear();
        log.nowMillis += 100;
        log.run();
        assertThat(log.state("t")).isEqualTo(TransactionState.COMMITTED);
    }

    @Test
    void rolledBackWhenTimeIsUpWithoutADecision() {
        log.done(begin("t", TransactionKind.TCC, spec("order")));
        assertThat(log.reader().runDueMillis(0)).isEqualTo(log.nowMillis + 60_000);
        log.nowMillis += 60_000;
        log.run();
        assertThat(log.calls).containsExactly("-order");
        assertThat(log.refusal(commit("t"))).isEqualTo(TransactionRefusal.DECIDED);
    }

    @Test
    void repeatedRequestsHaveNoSecondEffect() {
        var begin = begin("t", TransactionKind.TCC, spec("order"));
        log.done(begin);
        log.withoutEffect(begin);
        log.nowMillis++;
        log.withoutEffect(begin, add("t", "order"));
        assertThat(log.refusal(begin("t", TransactionKind.TCC, spec("stock")))).isEqualTo(TransactionRefusal.EXISTS);
        var other = new BranchSpec("order", List.of(), null, call("a", "b"), Bytes.EMPTY, List.of());
        assertThat(log.refusal(new TransactionOperation.AddBranch("t", other))).isEqualTo(TransactionRefusal.EXISTS);
    }

    @Test
    void branchesWithoutCallsAreSkipped() {
        var nothing = new BranchSpec("nothing", List.of(), null, null, Bytes.EMPTY, List.of());
        log.done(begin("t", TransactionKind.TCC, nothing, spec("failed")), tried("t", "failed", false), commit("t"));
        assertThat(log.branchStates("t")).containsOnly(BranchState.SKIPPED);
        log.done(begin("empty", TransactionKind.TCC), rollBack("empty"));
        assertThat(log.state("empty")).isEqualTo(TransactionState.ROLLED_BACK);
    }

    @Test
    void thousandBranchesAreConfirmedInBoundedSteps() {
        log.checkEvery = 100;
        log.done(begin("t", TransactionKind.TCC));
        for (int i = 0; i < TransactionsModule.BRANCHES_MAX; i++) {
            log.done(add("t", "" + i));
        }
        log.done(commit("t"));
        assertThat(log.due()).hasSize(BranchScheduler.VISITS_MAX);
        log.run();
        assertThat(log.calls).hasSize(1_000).doesNotHaveDuplicates();
        assertThat(log.state("t")).isEqualTo(TransactionState.COMMITTED);
        while (log.reader().runDueMillis(0) <= log.nowMillis) {
            log.done(new TransactionOperation.RunDue(0));
            log.reader().branches("t");
        }
        assertThat(log.reader().find("t")).isNull();
        assertThat(log.store.keys(TransactionsModule.NUMBER).count(new KeyRange(Bytes.EMPTY, null)))
                .isZero();
    }

    @Test
    void aRepeatIsComparedWithTheFirstRequestAndNotWithLaterBranches() {
        var begin = begin("t", TransactionKind.TCC, spec("a"), spec("b"));
        log.done(begin, new TransactionOperation.AddBranch("t", spec("c"), false));
        log.withoutEffect(begin);
        for (var other : List.of(
                begin("t", TransactionKind.TCC, spec("a")),
                begin("t", TransactionKind.TCC, spec("a"), spec("c")),
                begin("t", TransactionKind.TCC, spec("a"), spec("b"), spec("c")),
                new TransactionOperation.AddBranch("t", spec("c"), true))) {
            assertThat(log.refusal(other)).as("%s", other).isEqualTo(TransactionRefusal.EXISTS);
        }
    }
}
