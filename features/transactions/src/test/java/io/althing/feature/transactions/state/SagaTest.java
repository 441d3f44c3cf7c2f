package io.althing.feature.transactions.state;

import static io.althing.feature.transactions.state.TransactionFixture.commit;
import static io.althing.feature.transactions.state.TransactionFixture.report;
import static io.althing.feature.transactions.state.TransactionFixture.rollBack;
import static io.althing.feature.transactions.state.TransactionFixture.saga;
import static io.althing.feature.transactions.state.TransactionFixture.spec;
import static org.assertj.core.api.Assertions.assertThat;

import io.althing.feature.transactions.state.model.BranchState;
import io.althing.feature.transactions.state.model.DueCall.Direction;
import io.althing.feature.transactions.state.model.RetryPolicy;
import io.althing.feature.transactions.state.model.TransactionKind;
import io.althing.feature.transactions.state.model.TransactionState;
import io.althing.feature.transactions.state.model.TryState;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.command.Command;
import io.althing.store.data.Bytes;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class SagaTest {
    private final TransactionFixture log = new TransactionFixture();

    /// `--transaction-retention=876000h`, for ever.
    @Test
    void aRetentionThatBeginsBefore1970DeletesNothing() {
        log.done(saga("t", spec("a")));
        log.run();
        assertThat(log.reader().runDueMillis(log.nowMillis + 1_000)).isGreaterThan(log.nowMillis);
        log.done(new TransactionOperation.RunDue(log.nowMillis + 1_000));
        assertThat(log.state("t")).isEqualTo(TransactionState.COMMITTED);
    }

    @Test
    void stepsRunInOrderWithTheResultsOfEarlierOnes() {
        log.done(saga("t", spec("a"), spec("b", "a"), spec("c", "b")));
        assertThat(log.round()).isTrue();
        assertThat(log.due("b").results()).containsExactly(Map.entry("a", Bytes.utf8("result of +a")));
        log.run();
        assertThat(log.calls).containsExactly("+a", "+b", "+c");
        assertThat(log.state("t")).isEqualTo(TransactionState.COMMITTED);
        assertThat(log.branchStates("t")).containsOnly(BranchState.DONE);
        assertThat(log.nextCallMillis()).isEqualTo(Long.MAX_VALUE);
        assertThat(log.reader().runDueMillis(100_000)).isEqualTo(log.nowMillis + 100_000);
    }

    @Test
    void refusedStepRollsBackInReverseOrder() {
        log.refused.add("+c");
        log.done(saga("t", spec("a"), spec("b", "a"), spec("c", "b"), spec("d", "c")));
        log.run();
        assertThat(log.calls).containsExactly("+a", "+b", "+c", "-c", "-b", "-a");
        assertThat(log.state("t")).isEqualTo(TransactionState.ROLLED_BACK);
        assertThat(log.transaction("t").reason()).isEqualTo("step c was refused: no +c");
        assertThat(log.branchStates("t"))
                .containsExactly(BranchState.UNDONE, BranchState.UNDONE, BranchState.UNDONE, BranchState.SKIPPED);
    }

    /// Both a and b must be done before c. When d is refused, c is undone before a and b.
    @Test
    void parallelStepsAreUndoneInReverseOrderOfTheirDependencies() {
        log.refused.add("+d");
        log.done(saga("t", spec("a"), spec("b"), spec("c", "a", "b"), spec("d", "c"), spec("e", "b")));
        log.failing.add("+e");
        log.round();
        assertThat(log.calls).containsExactlyInAnyOrder("+a", "+b");
        log.run();
        var undone = log.calls.stream().filter(each -> each.startsWith("-")).toList();
        assertThat(undone).containsExactlyInAnyOrder("-a", "-b", "-c", "-d", "-e");
        assertThat(undone.indexOf("-c")).isGreaterThan(undone.indexOf("-d"));
        assertThat(undone.indexOf("-a")).isGreaterThan(undone.indexOf("-c"));
        assertThat(undone.indexOf("-b")).isGreaterThan(Math.max(undone.indexOf("-c"), undone.indexOf("-e")));
    }

    @Test
    void participantsLearnWhatIsKnownOfTheirStep() {
        log.done(saga("t", spec("a"), spec("b"), spec("c")));
        log.done(report(log.due("a"), false, false));
        var late = log.due("b");
        log.done(report(log.due("c"), true, false));
        assertThat(log.due("a").tried()).isEqualTo(TryState.DONE);
        assertThat(log.due("a").results()).containsKey("a");
        assertThat(log.due("b").tried()).isEqualTo(TryState.UNKNOWN);
        assertThat(log.due("c").tried()).isEqualTo(TryState.FAILED);
        assertThat(log.due("b").direction()).isEqualTo(Direction.BACKWARD);
        log.withoutEffect(report(late, false, false));
        log.run();
        log.withoutEffect(report(late, false, false));
    }

    /// The first call may still take effect, so nothing is known.
    @Test
    void refusalAfterACallWithoutAnswerLeavesTheStepUnknown() {
        log.done(saga("t", spec("a")));
        log.done(report(log.due("a"), false, true));
        log.nowMillis += 100;
        log.done(report(log.due("a"), true, false));
        assertThat(log.due("a").tried()).isEqualTo(TryState.UNKNOWN);
    }

    @Test
    void failedCallsAreRepeatedLaterAndLater() {
        log.done(saga("t", spec("a")));
        log.failing.add("+a");
        log.run();
        assertThat(log.calls).hasSize(1);
        assertThat(log.nextCallMillis()).isEqualTo(log.nowMillis + 100);
        log.nowMillis += 100;
        log.run();
        log.nowMillis += 199;
        log.run();
        assertThat(log.calls).hasSize(2);
        log.nowMillis += 1;
        log.run();
        assertThat(log.transaction("t").stuck()).isEqualTo(1);
        assertThat(log.reader().totals().stuckBranches()).isEqualTo(1);
        assertThat(log.reader().list(null, true, "", 10, _ -> true).transactions())
                .hasSize(1);
        assertThat(log.branch("t", "a").answer()).isEqualTo("no +a");
        log.failing.clear();
        log.done(new TransactionOperation.RetryNow("t", ""));
        log.run();
        assertThat(log.state("t")).isEqualTo(TransactionState.COMMITTED);
        assertThat(log.transaction("t").stuck()).isZero();
    }

    @Test
    void rolledBackAfterTooManyFailuresOrTooMuchTime() {
        log.done(new TransactionOperation.Begin(
                "t", TransactionKind.SAGA, "shop", 0, new RetryPolicy(1, 1, 1, 2), null, List.of(spec("a")), true));
        log.done(saga("late", spec("b")));
        log.failing.addAll(List.of("+a", "+b"));
        log.run();
        log.nowMillis++;
        log.run();
        assertThat(log.state("t")).isEqualTo(TransactionState.ROLLED_BACK);
        assertThat(log.transaction("t").reason()).isEqualTo("step a has failed 2 times: no +a");
        log.nowMillis += 60_000;
        log.run();
        assertThat(log.state("late")).isEqualTo(TransactionState.ROLLED_BACK);
        assertThat(log.transaction("late").reason()).isEqualTo("it was not finished after 60000 ms");
    }

    @Test
    void canBeRolledBackUntilItIsDone() {
        log.done(saga("t", spec("a"), spec("b", "a")));
        log.round();
        log.done(rollBack("t"));
        log.withoutEffect(rollBack("t"));
        assertThat(log.refusal(commit("t"))).isEqualTo(TransactionRefusal.DECIDED);
        log.run();
        assertThat(log.calls).containsExactly("+a", "-b", "-a");
        log.done(saga("done", spec("a")));
        log.run();
        assertThat(log.refusal(rollBack("done"))).isEqualTo(TransactionRefusal.DECIDED);
    }

    @Test
    void stepsCanOnlyFollowEarlierOnes() {
        assertThat(log.refusal(saga("t", spec("a", "b"), spec("b")))).isEqualTo(TransactionRefusal.WRONG_ORDER);
        assertThat(log.refusal(saga("t", spec("a"), spec("a", "a")))).isEqualTo(TransactionRefusal.EXISTS);
    }

    @Test
    void operatorFinishesAStepByHand() {
        log.done(saga("t", spec("a"), spec("b", "a")));
        var resolve = new TransactionOperation.Resolve("t", "a", "paid by phone");
        assertThat(log.refusal(new TransactionOperation.Resolve("t", "b", ""))).isEqualTo(TransactionRefusal.NOT_DUE);
        log.done(resolve);
        log.withoutEffect(resolve);
        assertThat(log.branch("t", "a").answer()).isEqualTo("finished by hand by ann: paid by phone");
        log.run();
        assertThat(log.calls).containsExactly("+b");
        assertThat(log.branchStates("t")).containsExactly(BranchState.RESOLVED, BranchState.DONE);
    }

    @Test
    void workThatWasDoneByHandDoesNotCountAsItsCompensation() {
        log.apply(new Command.RaiseFeatureLevel(FeatureLevel.NEWEST));
        log.done(saga("t", spec("a"), spec("b"), spec("c")));
        log.done(new TransactionOperation.Resolve("t", "a", "paid by phone", false));
        log.done(new TransactionOperation.Decide("t", false, "cancelled"));

        log.withoutEffect(new TransactionOperation.Resolve("t", "a", "paid by phone", false));
        assertThat(log.refusal(new TransactionOperation.Resolve("t", "a", "paid by phone")))
                .isEqualTo(TransactionRefusal.UNDO_PENDING);
        assertThat(log.refusal(new TransactionOperation.Resolve("t", "b", "shipped by hand", false)))
                .isEqualTo(TransactionRefusal.UNDO_PENDING);
        log.done(new TransactionOperation.Resolve("t", "b", "returned by hand", true));

        log.run();
        assertThat(log.calls).containsExactlyInAnyOrder("-a", "-c");
    }

    @Test
    void thousandStepsAreUndoneInReverseOrder() {
        log.checkEvery = 200;
        var begin = new TransactionOperation.Begin(
                "t", TransactionKind.SAGA, "shop", 0, TransactionFixture.RETRY, null, List.of(), false);
        log.done(begin);
        for (int i = 0; i < TransactionsModule.BRANCHES_MAX; i++) {
            log.done(new TransactionOperation.AddBranch("t", i == 0 ? spec("0") : spec("" + i, "" + (i - 1))));
        }
        assertThat(log.refusal(new TransactionOperation.AddBranch("t", spec("more"))))
                .isEqualTo(TransactionRefusal.TOO_MANY);
        log.done(commit("t"));
        log.refused.add("+999");
        log.run();
        assertThat(log.calls).hasSize(2_000).endsWith("-1", "-0");
        assertThat(log.state("t")).isEqualTo(TransactionState.ROLLED_BACK);
    }

    @Test
    void beginningAgainWithOtherStepsIsAConflict() {
        log.done(saga("t", spec("a"), spec("b")));
        log.withoutEffect(saga("t", spec("a"), spec("b")));
        for (var other : List.of(
                saga("t", spec("a")),
                saga("t"),
                saga("t", spec("a"), spec("a")),
                TransactionFixture.begin("t", TransactionKind.SAGA, spec("a"), spec("b")))) {
            assertThat(log.refusal(other)).as("%s", other).isEqualTo(TransactionRefusal.EXISTS);
        }
    }
}
