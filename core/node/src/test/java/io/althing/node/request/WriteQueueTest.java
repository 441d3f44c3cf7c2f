package io.althing.node.request;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.node.Outcome;
import io.althing.node.Outcome.Reason;
import io.althing.node.metrics.NodeMetrics;
import io.althing.node.recovery.LogEntryHandler;
import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import io.althing.store.data.Bytes;
import io.althing.store.memory.MemoryPools;
import io.althing.store.module.StateMachineModules;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class WriteQueueTest {
    private static final int COMMAND_MAX = 1 << 20;
    private static final Command PUT = new Command.Put(Bytes.utf8("k"), Bytes.utf8("v"), 0, false, false, false);

    private final List<PendingBatch> sent = new ArrayList<>();
    private final List<Outcome<CommandResult>> outcomes = new ArrayList<>();
    private final WriteQueue writeQueue = new WriteQueue(
            1, 99, () -> 0, 0, StateMachineModules.NONE, new NodeMetrics(0), new MemoryPools(), sent::add);

    private void submit(long deadlineNanos) {
        submit("k", false, deadlineNanos);
    }

    private void submit(String key, boolean isDeferred, long deadlineNanos) {
        Command put = new Command.Put(Bytes.utf8(key), Bytes.utf8("v"), 0, false, false, false);
        writeQueue.submit(List.of(put), Bytes.EMPTY, isDeferred, deadlineNanos, COMMAND_MAX, List.of(outcomes::add));
    }

    private static List<String> keys(PendingBatch batch) {
        return LogEntryHandler.decodeCommands(CommandBatch.decode(batch.payload)).stream()
                .map(command -> ((Command.Put) command.unwrap()).key().toString())
                .toList();
    }

    private @Nullable PendingBatch claim(CommandBatch batch) {
        return writeQueue.claim(batch, List.of(), new long[0]);
    }

    private void apply(PendingBatch batch) {
        CommandBatch decoded = CommandBatch.decode(batch.payload);
        PendingBatch own = claim(decoded);
        assertThat(own).isNotNull();
        List<CommandResult> commandResults = new ArrayList<>();
        decoded.commands().forEach(command -> commandResults.add(new CommandResult.Put(5, null)));
        own.answer(commandResults);
        writeQueue.finished(1);
    }

    @Test
    void commandsThatArriveTogetherShareABatch() {
        submit(10);
        submit(10);
        submit(10);
        writeQueue.dispatch(4, 0);
        assertThat(sent).hasSize(1);
        apply(sent.getFirst());
        assertThat(outcomes).hasSize(3).allMatch(Outcome.Answered.class::isInstance);
    }

    @Test
    void commandsOfOneRequestShareABatchWhateverItsSize() {
        submit(10);
        Command put = new Command.Put(Bytes.utf8("a"), Bytes.wrap(new byte[600 << 10]), 0, false, false, false);
        List<Outcome<List<CommandResult>>> together = new ArrayList<>();
        writeQueue.submit(
                List.of(put, put), Bytes.EMPTY, false, 10, COMMAND_MAX, CollectedResults.replies(2, together::add));
        writeQueue.dispatch(4, 0);
        assertThat(sent).extracting(WriteQueueTest::keys).containsExactly(List.of("k"), List.of("a", "a"));
        apply(sent.get(1));
        assertThat(together)
                .singleElement()
                .isInstanceOfSatisfying(
                        Outcome.Answered.class,
                        answered -> assertThat((List<?>) answered.value()).hasSize(2));
    }

    @Test
    void deferredCommandsShareTheNextEntryInOrder() {
        submit("first", true, 10);
        submit("second", true, 10);
        writeQueue.dispatch(4, 0);
        assertThat(sent).isEmpty();
        assertThat(writeQueue.hasOnlyDeferred()).isTrue();
        submit("third", false, 10);
        submit("fourth", true, 10);
        assertThat(writeQueue.hasOnlyDeferred()).isFalse();
        writeQueue.dispatch(4, 0);
        assertThat(sent)
                .singleElement()
                .extracting(WriteQueueTest::keys)
                .isEqualTo(List.of("first", "second", "third", "fourth"));
    }

    @Test
    void aDeferredCommandIsSentAloneAfterItsDelay() {
        submit("alone", true, 10);
        writeQueue.dispatch(4, 10 + WriteQueue.DEFER_NANOS - 1);
        assertThat(sent).isEmpty();
        writeQueue.dispatch(4, 10 + WriteQueue.DEFER_NANOS);
        assertThat(sent).singleElement().extracting(WriteQueueTest::keys).isEqualTo(List.of("alone"));
        submit("k", false, 10);
        writeQueue.dispatch(4, 10 + WriteQueue.DEFER_NANOS);
        assertThat(sent).hasSize(2);
    }

    @Test
    void commandsAreCollectedWhileTooManyBatchesAreOpen() {
        for (int i = 0; i < 10; i++) {
            submit(10);
            writeQueue.dispatch(4, 0);
        }
        assertThat(sent).hasSize(4);
        apply(sent.getFirst());
        writeQueue.dispatch(4, 0);
        assertThat(sent).hasSize(5);
        assertThat(CommandBatch.decode(sent.get(4).payload).commands()).hasSize(6);
    }

    private boolean submitNow(Command command) {
        return writeQueue.submit(List.of(command), Bytes.EMPTY, false, 0, COMMAND_MAX, List.of(outcomes::add));
    }

    private void openBatchOf(int commands) {
        for (int i = 0; i < commands; i++) {
            assertThat(submitNow(PUT)).isTrue();
        }
        writeQueue.dispatch(4, 0);
    }

    @Test
    void commandsAreNotHeldWhileFewAreUnderWay() {
        openBatchOf(WriteThresholds.BUSY_COMMANDS_MIN - 1);
        openBatchOf(1);
        assertThat(sent).hasSize(2);
    }

    @Test
    void commandsAreHeldUntilTheOpenBatchIsApplied() {
        openBatchOf(WriteThresholds.BUSY_COMMANDS_MIN);
        assertThat(writeQueue.isBusy()).isTrue();
        for (int i = 0; i < 3; i++) {
            assertThat(submitNow(PUT)).isFalse();
            writeQueue.dispatch(4, 0);
        }
        assertThat(sent).hasSize(1);
        assertThat(writeQueue.hasOnlyDeferred()).isTrue();
        apply(sent.getFirst());
        writeQueue.dispatch(4, 0);
        assertThat(sent).extracting(PendingBatch::count).containsExactly(WriteThresholds.BUSY_COMMANDS_MIN, 3);
        assertThat(writeQueue.isBusy()).isFalse();
    }

    @Test
    void aHeldCommandDoesNotWaitForASlowBatch() {
        openBatchOf(WriteThresholds.BUSY_COMMANDS_MIN);
        submitNow(PUT);
        writeQueue.dispatch(4, WriteQueue.DEFER_NANOS - 1);
        assertThat(sent).hasSize(1);
        writeQueue.dispatch(4, WriteQueue.DEFER_NANOS);
        assertThat(sent).hasSize(2);
    }

    @Test
    void enoughCommandsForALargeBatchAreNotHeld() {
        openBatchOf(WriteThresholds.BUSY_COMMANDS_MIN);
        for (int i = 1; i < WriteThresholds.HELD_COMMANDS_MAX; i++) {
            assertThat(submitNow(PUT)).isFalse();
        }
        assertThat(submitNow(PUT)).isTrue();
        writeQueue.dispatch(4, 0);
        assertThat(sent.getLast().count()).isEqualTo(WriteThresholds.HELD_COMMANDS_MAX);
    }

    @Test
    void aCommandForALeaseIsNotHeld() {
        openBatchOf(WriteThresholds.BUSY_COMMANDS_MIN);
        assertThat(submitNow(new Command.RevokeLease(7))).isTrue();
        writeQueue.dispatch(4, 0);
        assertThat(sent).hasSize(2);
    }

    @Test
    void aBatchIsSentAgainOnlyOnceALaterTermIsApplied() {
        submit(10);
        writeQueue.dispatch(4, 0);
        writeQueue.dispatch(5, 0);
        assertThat(sent).hasSize(1);
        writeQueue.termApplied(5);
        writeQueue.dispatch(5, 0);
        assertThat(sent).hasSize(2).allMatch(batch -> batch.id == sent.getFirst().id);
        assertThat(sent.getLast().addressedTerm).isEqualTo(5);
        apply(sent.getLast());
        assertThat(outcomes).hasSize(1);
    }

    @Test
    void aRefusedBatchWaitsForALeader() {
        submit(10);
        writeQueue.dispatch(4, 0);
        writeQueue.refused(4, sent.getFirst().id);
        writeQueue.dispatch(4, 0);
        assertThat(sent).hasSize(1);
        writeQueue.unblock();
        writeQueue.dispatch(5, 0);
        assertThat(sent).hasSize(2);
    }

    @Test
    void aRefusalOfAnEarlierTermIsIgnored() {
        submit(10);
        writeQueue.dispatch(4, 0);
        writeQueue.termApplied(5);
        writeQueue.dispatch(5, 0);
        writeQueue.refused(4, sent.getFirst().id);
        writeQueue.unblock();
        writeQueue.dispatch(5, 0);
        assertThat(sent).hasSize(2);
    }

    @Test
    void aTimeoutIsDefiniteOnlyIfTheBatchWasNeverSent() {
        submit(10);
        writeQueue.expire(11);
        submit(20);
        writeQueue.dispatch(4, 0);
        writeQueue.expire(21);
        assertThat(outcomes)
                .containsExactly(
                        new Outcome.Unavailable<>(Reason.TIMED_OUT, true),
                        new Outcome.Unavailable<>(Reason.TIMED_OUT, false));
        assertThat(claim(CommandBatch.decode(sent.getFirst().payload))).isNull();
    }

    @Test
    void aSnapshotLeavesTheOutcomeOfSentBatchesUnknown() {
        submit(10);
        writeQueue.dispatch(4, 0);
        writeQueue.snapshotInstalled();
        assertThat(outcomes).containsExactly(new Outcome.Unavailable<>(Reason.LEADER_CHANGED, false));
    }

    @Test
    void aBatchFromBeforeTheRestartIsNotClaimed() {
        submit(10);
        writeQueue.dispatch(4, 0);
        CommandBatch earlier = CommandBatch.decode(CommandBatch.encode(1, 98, sent.getFirst().id, List.of()));
        CommandBatch fromOther = CommandBatch.decode(CommandBatch.encode(2, 99, sent.getFirst().id, List.of()));
        assertThat(claim(earlier)).isNull();
        assertThat(claim(fromOther)).isNull();
    }

    @Test
    void aCommandTooLongIsRefusedAtOnce() {
        Command put = new Command.Put(Bytes.utf8("k"), Bytes.wrap(new byte[100]), 0, false, false, false);
        writeQueue.submit(List.of(put), Bytes.EMPTY, false, 10, 50, List.of(outcomes::add));
        assertThat(outcomes).containsExactly(new Outcome.Unavailable<>(Reason.TOO_LARGE, true));
    }

    @Test
    void stoppingAnswersAllRequests() {
        submit(10);
        writeQueue.dispatch(4, 0);
        submit(10);
        writeQueue.stop();
        assertThat(outcomes)
                .containsExactlyInAnyOrder(
                        new Outcome.Unavailable<>(Reason.STOPPED, true),
                        new Outcome.Unavailable<>(Reason.STOPPED, false));
    }

    @Test
    void theRestOfAPipelineThatIsGivenUpDoesNotHideWhatWasApplied() {
        Command put = new Command.Put(Bytes.utf8("a"), Bytes.EMPTY, 0, false, false, false);
        List<Outcome<List<CommandResult>>> together = new ArrayList<>();
        writeQueue.submit(
                List.of(put, put), Bytes.EMPTY, false, 10, COMMAND_MAX, CollectedResults.replies(2, together::add));
        writeQueue.dispatch(4, 0);
        List<CommandResult> results =
                List.of(new CommandResult.Put(5, null), new CommandResult.Failed(5, CommandResult.Failure.ENTRY_FULL));

        writeQueue.claim(CommandBatch.decode(sent.getFirst().payload), results, new long[2]);
        assertThat(writeQueue.pendingCount()).isOne();
        writeQueue.stop();
        assertThat(together).isEmpty();
        sent.getFirst().answer(results);

        assertThat(together).containsExactly(new Outcome.Answered<>(results));
        assertThat(writeQueue.pendingCount()).isZero();
    }
}
