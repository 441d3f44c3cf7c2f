package io.althing.feature.transactions.state;

import static io.althing.feature.transactions.state.TransactionFixture.KEEP_MILLIS;
import static io.althing.feature.transactions.state.TransactionFixture.begin;
import static io.althing.feature.transactions.state.TransactionFixture.call;
import static io.althing.feature.transactions.state.TransactionFixture.commit;
import static io.althing.feature.transactions.state.TransactionFixture.rollBack;
import static io.althing.feature.transactions.state.TransactionFixture.spec;
import static org.assertj.core.api.Assertions.assertThat;

import io.althing.feature.transactions.state.TransactionOperation.AddBranch;
import io.althing.feature.transactions.state.TransactionOperation.RunDue;
import io.althing.feature.transactions.state.TransactionReader.Listed;
import io.althing.feature.transactions.state.model.BranchSpec;
import io.althing.feature.transactions.state.model.DueCall;
import io.althing.feature.transactions.state.model.IssuedIds;
import io.althing.feature.transactions.state.model.Transaction;
import io.althing.feature.transactions.state.model.TransactionKind;
import io.althing.feature.transactions.state.model.TransactionState;
import io.althing.platform.state.Table;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.command.Command;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.module.KeyspaceView;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/// Seata's usual transactions have tables of their own, which their clients must not notice.
class QuickTransactionsTest {
    private final TransactionFixture log = new TransactionFixture();
    private int lastNumber;

    private void raise(int level) {
        log.apply(new Command.RaiseFeatureLevel(level));
    }

    private KeyspaceView keys() {
        return log.store.keys(TransactionsModule.NUMBER);
    }

    private int rows(Table<?, ?> table) {
        return table.all().count(keys());
    }

    private String beginOne() {
        log.nowMillis++;
        String id = IssuedIds.of("member-" + lastNumber % 3 + ":8091", log.nowMillis, ++lastNumber);
        log.done(begin(id, TransactionKind.AT));
        var locked = new BranchSpec("b", List.of(), call("b", "+b"), call("b", "-b"), Bytes.EMPTY, List.of(id));
        log.done(new AddBranch(id, spec("a")), new AddBranch(id, locked));
        return id;
    }

    private String commitOne() {
        String id = beginOne();
        log.done(commit(id));
        log.run();
        return id;
    }

    private void assertNothingOutlastsTheRetention() {
        log.nowMillis += KEEP_MILLIS + 2 * QuickTransactions.END_MILLIS;
        log.run();
        assertThat(keys().count(new KeyRange(Bytes.EMPTY, null))).isEqualTo(rows(TransactionTables.QUICK_REDUCED));
    }

    @Test
    void aDecisionGetsTheTrueOutcomeThroughoutTheRetention() {
        raise(FeatureLevel.THIRD);
        String id = beginOne();
        log.nowMillis += 900;
        log.done(commit(id));
        log.run();
        long endedMillis = log.nowMillis;
        commitOne();
        assertThat(rows(TransactionTables.QUICK_ENDED)).isEqualTo(2);
        assertThat(log.reader().branches(id)).hasSize(2);
        log.done(new RunDue(KEEP_MILLIS, 1));
        assertThat(log.reader().branches(id)).isEmpty();
        log.nowMillis = endedMillis + KEEP_MILLIS - 1;
        log.done(new RunDue(KEEP_MILLIS));
        assertThat(log.state(id)).isEqualTo(TransactionState.COMMITTED);
        log.withoutEffect(commit(id));
        assertThat(log.refusal(rollBack(id))).isEqualTo(TransactionRefusal.DECIDED);
        assertThat(log.refusal(begin(id, TransactionKind.AT))).isEqualTo(TransactionRefusal.EXISTS);
        assertNothingOutlastsTheRetention();
    }

    @Test
    void anAbandonedTransactionKeepsItsLocksUntilItsTimeout() {
        raise(FeatureLevel.THIRD);
        String id = beginOne();
        log.nowMillis += 59_999;
        log.run();
        assertThat(log.reader().lockOwner(id)).isEqualTo(log.transaction(id));
        log.nowMillis++;
        log.run();
        assertThat(log.state(id)).isEqualTo(TransactionState.ROLLED_BACK);
        assertThat(log.calls).containsExactly("-b", "-a");
        assertNothingOutlastsTheRetention();
    }

    @Test
    void theEndOfACommitLeavesALockToItsNextHolder() {
        raise(FeatureLevel.THIRD);
        String first = beginOne();
        String next = beginOne();
        log.done(commit(first));
        log.done(new AddBranch(next, new BranchSpec("c", List.of(), null, null, Bytes.EMPTY, List.of(first))));
        log.run();
        assertThat(log.state(first)).isEqualTo(TransactionState.COMMITTED);
        assertThat(log.reader().lockOwner(first)).isEqualTo(log.transaction(next));
    }

    @Test
    void aCallThatMustWaitHidesTheOtherCallsForAtMostASecond() {
        raise(FeatureLevel.THIRD);
        log.done(commit(beginOne()));
        assertThat(log.due()).extracting(DueCall::branch).containsExactly("a", "b");
        log.nowMillis += QuickTransactions.OPEN_MILLIS;
        log.done(new RunDue(KEEP_MILLIS));
        assertThat(log.reader()
                        .due(log.nowMillis, 10, (_, call) -> call.branch().equals("a"))
                        .calls())
                .extracting(DueCall::branch)
                .containsExactly("b");
    }

    @Test
    void aBarrierOrManyBranchesMakeATransactionOrdinary() {
        raise(FeatureLevel.THIRD);
        log.done(new TransactionOperation.EnterBarrier(commitOne(), "a", "commit", false));
        String id = beginOne();
        log.done(new AddBranch(id, spec("c")), new AddBranch(id, spec("d")), new AddBranch(id, spec("e")), commit(id));
        log.run();
        assertThat(rows(TransactionTables.TRANSACTIONS)).isEqualTo(2);
        log.nowMillis += TransactionsModule.WORK_KEPT_MILLIS;
        assertNothingOutlastsTheRetention();
    }

    @Test
    void aTransactionFromBeforeTheRiseOfTheLevelEndsAfterIt() {
        raise(FeatureLevel.SECOND);
        String id = beginOne();
        assertThat(rows(TransactionTables.TRANSACTIONS)).isOne();
        raise(FeatureLevel.THIRD);
        log.done(new AddBranch(id, spec("c")), commit(id));
        log.run();
        assertThat(log.state(id)).isEqualTo(TransactionState.COMMITTED);
        assertNothingOutlastsTheRetention();
    }

    @Test
    void allListsAreAsAtTheLevelBefore() {
        List<Object> atSecond = new QuickTransactionsTest().listsAt(FeatureLevel.SECOND);
        assertThat(listsAt(FeatureLevel.THIRD)).isEqualTo(atSecond);
        assertThat(rows(TransactionTables.QUICK_OPEN)).isEqualTo(4);
        assertThat(rows(TransactionTables.QUICK_ENDED)).isEqualTo(4);
    }

    private List<Object> listsAt(int level) {
        raise(level);
        long startMillis = log.nowMillis;
        for (int i = 0; i < 4; i++) {
            commitOne();
            log.done(rollBack(beginOne()));
            log.nowMillis++;
            log.done(begin("member-1:native-" + i, TransactionKind.TCC), commit("member-1:native-" + i));
            log.run();
        }
        for (int i = 0; i < 2; i++) {
            beginOne();
            log.done(commit(beginOne()));
        }
        var lists = new ArrayList<Object>();
        var states = new ArrayList<>(List.of(TransactionState.values()));
        states.add(null);
        for (TransactionState state : states) {
            lists.add(allPages(token -> log.reader().list(state, false, token, 3, _ -> true)));
            lists.add(allPages(token -> log.reader().newestFirst(state, token, 3, _ -> true)));
        }
        lists.add(allPages(token -> log.reader().endedSince(startMillis + 3, token, 3, _ -> true)).stream()
                .map(Transaction::id)
                .sorted()
                .toList());
        lists.add(log.reader().ids("member-1").toList());
        lists.add(log.reader().totals());
        return lists;
    }

    private static List<Transaction> allPages(Function<String, Listed> list) {
        Listed page = list.apply("");
        var all = new ArrayList<>(page.transactions());
        while (!page.token().isEmpty()) {
            page = list.apply(page.token());
            all.addAll(page.transactions());
        }
        return all;
    }
}
