package io.althing.feature.transactions.state;

import static io.althing.feature.transactions.state.TransactionFixture.commit;
import static io.althing.feature.transactions.state.TransactionFixture.rollBack;
import static io.althing.feature.transactions.state.TransactionFixture.spec;
import static org.assertj.core.api.Assertions.assertThat;

import io.althing.feature.transactions.state.model.TransactionKind;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import io.althing.store.command.GrowthLimit;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class BarrierTest {
    private static final TransactionOperation TRY = enter("try", false);
    private static final TransactionOperation CONFIRM = enter("confirm", false);
    private static final TransactionOperation CANCEL = enter("cancel", true);

    private final TransactionFixture log = new TransactionFixture();

    private static TransactionOperation enter(String action, boolean isUndo) {
        return new TransactionOperation.EnterBarrier("t", "stock", action, isUndo);
    }

    @BeforeEach
    void begin() {
        log.done(TransactionFixture.begin("t", TransactionKind.TCC, spec("stock"), spec("order")));
    }

    @Test
    void eachActionIsDoneOnce() {
        log.done(TRY);
        assertThat(log.refusal(TRY)).isEqualTo(TransactionRefusal.ALREADY_DONE);
        log.done(commit("t"), CONFIRM);
        assertThat(log.refusal(CONFIRM)).isEqualTo(TransactionRefusal.ALREADY_DONE);
        assertThat(log.refusal(CANCEL)).isEqualTo(TransactionRefusal.TOO_LATE);
    }

    @Test
    void whatWasDoneIsUndoneOnce() {
        log.done(TRY);
        assertThat(log.refusal(CANCEL)).isEqualTo(TransactionRefusal.NOT_DUE);
        log.done(rollBack("t"), CANCEL);
        assertThat(log.refusal(CANCEL)).isEqualTo(TransactionRefusal.ALREADY_DONE);
    }

    @Test
    void nothingIsDoneAfterItWasUndone() {
        log.done(rollBack("t"));
        assertThat(log.refusal(CANCEL)).isEqualTo(TransactionRefusal.NOTHING_TO_UNDO);
        assertThat(log.refusal(TRY)).isEqualTo(TransactionRefusal.TOO_LATE);
        log.run();
        assertThat(log.refusal(TRY)).isEqualTo(TransactionRefusal.TOO_LATE);
    }

    /// Ends the transaction, and lets the cluster forget its id.
    private void passRetention() {
        log.run();
        log.nowMillis += 2 * TransactionFixture.KEEP_MILLIS;
        log.run();
        assertThat(log.reader().find("t")).isNull();
    }

    @Test
    void aSecondRunAfterTheRetentionDoesNotUndoTheFirst() {
        log.apply(new Command.RaiseFeatureLevel(FeatureLevel.SECOND));
        log.done(rollBack("t"));
        passRetention();
        var saga = TransactionFixture.saga("t", spec("stock"));
        log.done(saga, enter("forward", false));
        passRetention();

        log.done(saga);
        assertThat(log.refusal(enter("forward", false))).isEqualTo(TransactionRefusal.ALREADY_DONE);
        log.done(rollBack("t"));
        assertThat(log.refusal(enter("backward", true))).isEqualTo(TransactionRefusal.NOTHING_TO_UNDO);

        log.nowMillis += 7 * 86_400_000L;
        passRetention();
        assertThat(log.store.keys(TransactionsModule.NUMBER).liveBytes()).isZero();
    }

    @Test
    void aSecondRunAfterTheRetentionDoesNotRelyOnUndoneWork() {
        log.apply(new Command.RaiseFeatureLevel(FeatureLevel.SECOND));
        log.done(TRY, rollBack("t"), CANCEL);
        passRetention();
        begin();
        assertThat(log.refusal(TRY)).isEqualTo(TransactionRefusal.TOO_LATE);
    }

    @Test
    void aFullFeatureAdmitsOnlyTheFirstActionsOfABranch() {
        log.apply(new Command.RaiseFeatureLevel(FeatureLevel.SECOND));
        assertThat(List.of("a", "b", "c", "d", "e"))
                .map(action -> new TransactionRequest("ann", false, List.of(enter(action, false))))
                .map(request -> log.apply(log.module.command(request).limitedBy(GrowthLimit.RESERVE_FULL)))
                .map(CommandResult.Failed.class::isInstance)
                .containsExactly(false, false, false, false, true);
    }
}
