package io.althing.client.transaction.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.althing.client.transaction.Call;
import io.althing.client.transaction.Call.Direction;
import io.althing.client.transaction.Reply;
import io.althing.client.transaction.TransactionKind;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

@ParameterizedClass
@EnumSource
@Timeout(120)
@Tag("extended")
class JdbcBarrierTest {
    @Parameter
    private DatabaseUnderTest database;

    private JdbcBarrier barrier;

    @BeforeEach
    void open() throws SQLException {
        barrier = new JdbcBarrier(database.reset().dataSource());
    }

    private static Call saga(Direction direction) {
        return Call.of("transfer-17", "withdraw", TransactionKind.SAGA, direction);
    }

    private static Call tcc(Direction direction) {
        return Call.of("order-17", "account", TransactionKind.TCC, direction);
    }

    private Reply add(Call call, int amount) throws SQLException {
        return barrier.run(call, connection -> {
            DatabaseUnderTest.add(connection, amount);
            return Reply.done("added " + amount);
        });
    }

    @Test
    void aRepeatedCallHasNoEffectAndTheSameReply() throws SQLException {
        assertThat(add(saga(Direction.FORWARD), -10)).isEqualTo(Reply.done("added -10"));
        assertThat(add(saga(Direction.FORWARD), -20)).isEqualTo(Reply.done("added -10"));
        assertThat(database.balance()).isEqualTo(90);
        assertThat(add(saga(Direction.BACKWARD), 10).outcome()).isEqualTo(Reply.Outcome.DONE);
        assertThat(add(saga(Direction.BACKWARD), 10).outcome()).isEqualTo(Reply.Outcome.DONE);
        assertThat(database.balance()).isEqualTo(100);
    }

    @Test
    void anUndoBeforeTheWorkHasNoEffectAndTheLateWorkIsRefused() throws SQLException {
        assertThat(add(saga(Direction.BACKWARD), 10)).isEqualTo(Reply.done());
        assertThat(add(saga(Direction.FORWARD), -10).outcome()).isEqualTo(Reply.Outcome.REFUSED);
        assertThat(add(saga(Direction.BACKWARD), 10)).isEqualTo(Reply.done());
        assertThat(add(tcc(Direction.BACKWARD), 10)).isEqualTo(Reply.done());
        assertThat(add(tcc(Direction.TRY), -10).outcome()).isEqualTo(Reply.Outcome.REFUSED);
        assertThat(database.balance()).isEqualTo(100);
    }

    /// As of a saga that is started again, after the cluster has deleted the first one with its id.
    @Test
    void workThatWasUndoneIsRefusedWhenItComesAgain() throws SQLException {
        add(saga(Direction.FORWARD), -10);
        add(saga(Direction.BACKWARD), 10);
        assertThat(add(saga(Direction.FORWARD), -10).outcome()).isEqualTo(Reply.Outcome.REFUSED);
        assertThat(add(saga(Direction.BACKWARD), 10)).isEqualTo(Reply.done());
        assertThat(database.balance()).isEqualTo(100);
    }

    @Test
    void aSecondRunOfAnIdUndoesOnlyItsOwnWork() throws SQLException {
        for (Call work : List.of(saga(Direction.FORWARD), tcc(Direction.TRY))) {
            Call undo = Call.of(work.transaction(), work.branch(), work.kind(), Direction.BACKWARD);
            add(work.beganMillis(1_800_000_000_000L), -10);
            for (long later : new long[] {1_800_086_400_000L, 1_800_172_800_000L}) {
                assertThat(add(work.beganMillis(later), -10)).isEqualTo(Reply.done("added -10"));
                assertThat(add(undo.beganMillis(later), 10)).isEqualTo(Reply.done());
            }
            assertThat(database.balance()).isEqualTo(90);
            add(undo.beganMillis(1_800_000_000_000L), 10);
            assertThat(database.balance()).isEqualTo(100);
        }
    }

    /// Members and participants of version 1.0 neither send nor store the time.
    @Test
    void aSecondRunIsNotAssumedIfOneCallLacksTheTime() throws SQLException {
        add(saga(Direction.FORWARD), -10);
        add(saga(Direction.FORWARD).beganMillis(1), -10);
        add(saga(Direction.BACKWARD).beganMillis(2), 10);
        add(tcc(Direction.TRY).beganMillis(1), -20);
        add(tcc(Direction.BACKWARD), 20);
        assertThat(database.balance()).isEqualTo(100);
    }

    @Test
    void aSecondRunCannotCancelWhatWasConfirmed() throws SQLException {
        add(tcc(Direction.TRY), -10);
        add(tcc(Direction.FORWARD), -1);
        assertThat(add(tcc(Direction.BACKWARD), 10)).isEqualTo(Reply.done());
        assertThat(database.balance()).isEqualTo(89);
    }

    @Test
    void tryAndConfirmAreTwoEffects() throws SQLException {
        add(tcc(Direction.TRY), -10);
        add(tcc(Direction.TRY), -10);
        add(tcc(Direction.FORWARD), -1);
        add(tcc(Direction.FORWARD), -1);
        assertThat(database.balance()).isEqualTo(89);
    }

    @Test
    void aCancelUndoesTheTryOnce() throws SQLException {
        add(tcc(Direction.TRY), -10);
        add(tcc(Direction.BACKWARD), 10);
        add(tcc(Direction.BACKWARD), 10);
        assertThat(database.balance()).isEqualTo(100);
    }

    @Test
    void afterAnExceptionTheCallCanSucceed() throws SQLException {
        assertThatThrownBy(() -> barrier.run(saga(Direction.FORWARD), connection -> {
                    DatabaseUnderTest.add(connection, -10);
                    throw new IllegalStateException("a bug");
                }))
                .hasMessage("a bug");
        assertThat(database.balance()).isEqualTo(100);
        assertThat(add(saga(Direction.FORWARD), -10).outcome()).isEqualTo(Reply.Outcome.DONE);
        assertThat(database.balance()).isEqualTo(90);
    }

    private Reply refuse(Call call) throws SQLException {
        return barrier.run(call, connection -> {
            DatabaseUnderTest.add(connection, -1_000);
            return Reply.refused("the balance is too low");
        });
    }

    /// The cluster does not undo a refused step, so a delayed duplicate must not succeed.
    @Test
    void aRefusedStepStaysRefused() throws SQLException {
        assertThat(refuse(saga(Direction.FORWARD))).isEqualTo(Reply.refused("the balance is too low"));
        assertThat(add(saga(Direction.FORWARD), -10)).isEqualTo(Reply.refused("the balance is too low"));
        assertThat(add(saga(Direction.BACKWARD), 10)).isEqualTo(Reply.done());
        assertThat(database.balance()).isEqualTo(100);
    }

    /// A decision to commit is final, so the cluster repeats the call.
    @Test
    void aRefusedConfirmCanSucceedLater() throws SQLException {
        add(tcc(Direction.TRY), -10);
        assertThat(refuse(tcc(Direction.FORWARD)).outcome()).isEqualTo(Reply.Outcome.REFUSED);
        assertThat(add(tcc(Direction.FORWARD), -1).outcome()).isEqualTo(Reply.Outcome.DONE);
        assertThat(database.balance()).isEqualTo(89);
    }

    @Test
    void duplicatesAtTheSameTimeHaveOneEffect() throws Exception {
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (int round = 0; round < 5; round++) {
                Call call = Call.of("transfer-" + round, "withdraw", TransactionKind.SAGA, Direction.FORWARD);
                Future<Reply> first = threads.submit(() -> add(call, -1));
                Future<Reply> second = threads.submit(() -> add(call, -1));
                assertThat(first.get()).isEqualTo(second.get()).isEqualTo(Reply.done("added -1"));
            }
        }
        assertThat(database.balance()).isEqualTo(95);
    }

    /// Whatever comes first: in the end, the money is there.
    @Test
    void workAndUndoAtTheSameTimeLeaveNoEffect() throws Exception {
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (int round = 0; round < 5; round++) {
                String id = "transfer-" + round;
                Call work = Call.of(id, "withdraw", TransactionKind.SAGA, Direction.FORWARD);
                Call undo = Call.of(id, "withdraw", TransactionKind.SAGA, Direction.BACKWARD);
                Future<Reply> first = threads.submit(() -> add(work, -1));
                Future<Reply> second = threads.submit(() -> add(undo, 1));
                first.get();
                second.get();
                assertThat(database.balance()).isEqualTo(100);
            }
        }
    }

    @Test
    void aCheckWaitsForTheSendersTransaction() throws Exception {
        try (Connection sender = database.dataSource().getConnection();
                ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            sender.setAutoCommit(false);
            assertThat(barrier.enterSender(sender, "order-17")).isTrue();
            DatabaseUnderTest.add(sender, -10);
            Future<Reply> check = threads.submit(() -> barrier.check("order-17"));
            sender.commit();
            assertThat(check.get().outcome()).isEqualTo(Reply.Outcome.DONE);
        }
    }

    @Test
    void aCheckRefusesALateSender() throws SQLException {
        Call check = Call.of("order-17", "", TransactionKind.MESSAGE, Direction.CHECK);
        assertThat(add(check, 0).outcome()).isEqualTo(Reply.Outcome.REFUSED);
        try (Connection sender = database.dataSource().getConnection()) {
            sender.setAutoCommit(false);
            assertThat(barrier.enterSender(sender, "order-17")).isFalse();
            sender.rollback();
        }
        assertThat(barrier.check("order-17").outcome()).isEqualTo(Reply.Outcome.REFUSED);
    }

    @Test
    void oldRowsAreDeleted() throws SQLException {
        add(saga(Direction.FORWARD), -10);
        assertThat(barrier.deleteOlderThan(Duration.ofDays(7))).isZero();
        assertThat(barrier.deleteOlderThan(Duration.ofDays(-2))).isEqualTo(1);
    }

    @Test
    void autoCommitModeIsRefused() throws SQLException {
        try (Connection connection = database.dataSource().getConnection()) {
            assertThatThrownBy(() -> barrier.enter(connection, saga(Direction.FORWARD)))
                    .isInstanceOf(IllegalStateException.class)
                    .hasMessageContaining("setAutoCommit(false)");
        }
    }

    @Test
    void aConfirmHasNoEffectUnlessItsTryHasSucceeded() throws SQLException {
        assertThat(add(tcc(Direction.FORWARD), -1).reason()).contains("no successful try");
        refuse(tcc(Direction.TRY));
        assertThat(add(tcc(Direction.FORWARD), -1).reason()).contains("no successful try");
        assertThat(database.balance()).isEqualTo(100);
    }

    @Test
    void aConfirmSucceedsOnceALateTryHasCome() throws SQLException {
        add(tcc(Direction.FORWARD), -1);
        add(tcc(Direction.TRY), -10);
        assertThat(database.balance()).isEqualTo(90);
        assertThat(add(tcc(Direction.FORWARD), -1).outcome()).isEqualTo(Reply.Outcome.DONE);
        assertThat(database.balance()).isEqualTo(89);
    }

    /// PostgreSQL does so after any failed statement, MySQL after a deadlock.
    @Test
    void workThatTheDatabaseHasRolledBackIsNotDone() throws SQLException {
        assertThatThrownBy(() -> barrier.run(saga(Direction.FORWARD), connection -> {
                    DatabaseUnderTest.add(connection, -10);
                    connection.rollback();
                    return Reply.done();
                }))
                .hasMessageContaining("rolled back");
    }
}
