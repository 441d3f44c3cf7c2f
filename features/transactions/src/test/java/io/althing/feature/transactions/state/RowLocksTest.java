package io.althing.feature.transactions.state;

import static io.althing.feature.transactions.state.TransactionFixture.begin;
import static io.althing.feature.transactions.state.TransactionFixture.call;
import static io.althing.feature.transactions.state.TransactionFixture.commit;
import static io.althing.feature.transactions.state.TransactionFixture.rollBack;
import static org.assertj.core.api.Assertions.assertThat;

import io.althing.feature.transactions.state.model.BranchSpec;
import io.althing.feature.transactions.state.model.TransactionKind;
import io.althing.feature.transactions.state.model.TransactionState;
import io.althing.store.data.Bytes;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class RowLocksTest {
    private final TransactionFixture log = new TransactionFixture();

    @BeforeEach
    void beginTwo() {
        log.done(begin("one", TransactionKind.AT), begin("two", TransactionKind.AT));
    }

    private static TransactionOperation change(String id, String branch, String... rows) {
        return new TransactionOperation.AddBranch(
                id,
                new BranchSpec(
                        branch,
                        List.of(),
                        call("db", "+" + branch),
                        call("db", "-" + branch),
                        Bytes.EMPTY,
                        List.of(rows)));
    }

    @Test
    void allLocksAreAcquiredOrNone() {
        log.done(change("one", "a", "row 1", "row 2"), change("one", "b", "row 2"));
        assertThat(log.refusal(change("two", "c", "row 3", "row 2"))).isEqualTo(TransactionRefusal.LOCKED);
        assertThat(log.reader().lockOwner("row 3")).isNull();
        log.done(change("two", "c", "row 3"));
        assertThat(log.refusal(change("one", "d", "row 3"))).isEqualTo(TransactionRefusal.LOCKED);
    }

    @Test
    void moreThanAThousandBranchesAreUndoneInOrder() {
        log.checkEvery = 1_000;
        for (int i = 0; i < 1_500; i++) {
            log.done(change("one", "" + i, "row " + i));
        }
        assertThat(log.reader().branches("one")).hasSize(1_500);
        log.done(rollBack("one"));
        log.run();
        assertThat(log.calls).hasSize(1_500).startsWith("-1499", "-1498").endsWith("-0");
        assertThat(log.state("one")).isEqualTo(TransactionState.ROLLED_BACK);
    }

    /// The participants only delete their undo logs then.
    @Test
    void decisionToCommitReleasesLocks() {
        log.done(change("one", "a", "row"), commit("one"), change("two", "b", "row"));
        assertThat(log.state("one")).isEqualTo(TransactionState.COMMITTING);
        log.run();
        assertThat(log.refusal(begin("three", TransactionKind.AT), change("three", "c", "row")))
                .isEqualTo(TransactionRefusal.LOCKED);
    }

    @Test
    void rollbackReleasesLocksWhenItIsCompleteAndUndoesTheLastBranchFirst() {
        log.done(change("one", "a", "row"), change("one", "b", "row"), change("one", "c"), rollBack("one"));
        assertThat(log.due()).hasSize(1);
        assertThat(log.refusal(change("two", "d", "row"))).isEqualTo(TransactionRefusal.LOCKED_BY_ROLLBACK);
        log.run();
        assertThat(log.calls).containsExactly("-c", "-b", "-a");
        log.done(change("two", "d", "row"));
    }

    @Test
    void deletionTakesTheLocksOfATransactionOnly() {
        log.done(change("one", "a", "row 1", "row 2"), commit("one"), change("two", "b", "row 2"));
        log.run();
        log.done(new TransactionOperation.RunDue(0));
        assertThat(log.reader().find("one")).isNull();
        assertThat(log.reader().lockOwner("row 2")).isNotNull();
        assertThat(TransactionTables.LOCKS.get(log.store.keys(TransactionsModule.NUMBER), "row 1"))
                .isNull();
    }
}
