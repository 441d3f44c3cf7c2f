package io.althing.node.request;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.node.Outcome;
import io.althing.node.Outcome.Reason;
import io.althing.node.WriteSource;
import io.althing.node.metrics.NodeMetrics;
import io.althing.node.recovery.LogEntryHandler;
import io.althing.store.auth.Caller;
import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import io.althing.store.command.ModuleResponse;
import io.althing.store.data.Bytes;
import io.althing.store.memory.MemoryPools;
import io.althing.store.module.StateMachineModule;
import io.althing.store.module.StateMachineModules;
import io.althing.store.module.WorkClass;
import io.althing.store.module.Workspace;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class WorkClassesTest {
    private static final long TIMEOUT_NANOS = 6_000_000_000L;
    private static final Command GRANT = Command.GrantLease.ofSeconds(7, 60);
    private static final Outcome<CommandResult> TRY_LATER = new Outcome.Unavailable<>(Reason.OVERLOADED, true);
    private static final StateMachineModules MODULES = StateMachineModules.of(new Locks(200, "locks"));

    private record Locks(int number, String name) implements StateMachineModule {
        @Override
        public WorkClass workClass(Command.ModuleRequest request) {
            return WorkClass.LIVENESS;
        }

        @Override
        public ModuleResponse apply(Command.ModuleRequest request, Workspace keys) {
            throw new UnsupportedOperationException("nothing is applied here");
        }
    }

    private final Object flooder = new Object();
    private final Object other = new Object();
    private final NodeMetrics metrics = new NodeMetrics(0);
    private final List<PendingBatch> sent = new ArrayList<>();
    private long nowNanos;
    private final WriteQueue queue =
            new WriteQueue(1, 99, () -> nowNanos, TIMEOUT_NANOS, MODULES, metrics, new MemoryPools(), sent::add);

    private static Command put(int bytes) {
        return new Command.Put(Bytes.utf8("k"), Bytes.wrap(new byte[bytes]), 0, false, false, false);
    }

    private static Command lock(int bytes) {
        return new Command.ModuleRequest(200, List.of(), false, Bytes.wrap(new byte[bytes]));
    }

    private static WorkClass classOf(Command command, int times) {
        return WriteRequest.of(Collections.nCopies(times, command), Bytes.EMPTY, MODULES, false, 0, List.of(), null)
                .workClass();
    }

    /// Returns the list that receives the outcomes.
    private List<Outcome<CommandResult>> submit(Object connection, int times, Command command) {
        List<Outcome<CommandResult>> outcomes = new ArrayList<>();
        for (int i = 0; i < times; i++) {
            WriteSource.run(
                    connection,
                    () -> queue.submit(
                            List.of(command),
                            Bytes.EMPTY,
                            false,
                            nowNanos + TIMEOUT_NANOS,
                            2 << 20,
                            List.of(outcomes::add)));
            queue.dispatch(4, nowNanos);
        }
        return outcomes;
    }

    /// Applies the oldest batch, and returns the commands of the last one that is sent after that.
    private List<Command> advance() {
        queue.claim(CommandBatch.decode(sent.removeFirst().payload), List.of(), new long[0]);
        queue.finished(1);
        queue.dispatch(4, nowNanos);
        return lastSent();
    }

    private List<Command> lastSent() {
        return LogEntryHandler.decodeCommands(CommandBatch.decode(sent.getLast().payload));
    }

    @Test
    void sizeAndNumberLowerTheDeclaredClass() {
        assertThat(classOf(lock(100).onBehalfOf(Caller.of("ann")), 1)).isEqualTo(WorkClass.LIVENESS);
        assertThat(classOf(lock(3_000), 1)).isEqualTo(WorkClass.ORDINARY);
        assertThat(classOf(lock(10_000), 1)).isEqualTo(WorkClass.BULK);
        assertThat(classOf(lock(100), 2_000)).isEqualTo(WorkClass.BULK);
        assertThat(classOf(new Command.Batch(List.of(lock(1), put(1))), 1)).isEqualTo(WorkClass.ORDINARY);
    }

    @Test
    void expiriesAreUrgentHoweverMany() {
        var expire = new Command.ExpireLeases(
                4, LongStream.range(1L << 60, (1L << 60) + 5_000).boxed().toList());
        assertThat(classOf(expire, 1)).isEqualTo(WorkClass.LIVENESS);
    }

    @Test
    void livenessIsSentAtOnceWhileTheOtherClassesWait() {
        submit(flooder, 100, put(1));
        submit(new Object(), 100, put(100_000));
        submit(other, 1, GRANT);
        assertThat(lastSent()).containsExactly(GRANT);
        assertThat(metrics.of(WorkClass.ORDINARY).waiting).hasValue(96);
        assertThat(metrics.of(WorkClass.BULK).waiting).hasValue(89);
    }

    @Test
    void aFloodOfLivenessStarvesNoOtherClass() {
        submit(flooder, 10_000, GRANT);
        submit(new Object(), 1, put(100_000));
        assertThat(lastSent()).containsExactly(put(100_000));
        submit(other, 1, put(1));
        List<Command> next = new ArrayList<>();
        for (int i = 0; i < 6; i++) {
            next.addAll(advance());
        }
        assertThat(next).contains(put(1));
    }

    @Test
    void manyConnectionsGiveAUserNoLargerShare() {
        Command many = put(1_000).onBehalfOf(Caller.of("many"));
        Command one = put(1_000).onBehalfOf(Caller.of("one"));
        for (int i = 0; i < 10; i++) {
            submit(new Object(), 100, many);
        }
        submit(other, 1_000, one);
        List<Command> batch = advance();
        assertThat(Collections.frequency(batch, one)).isBetween(batch.size() * 2 / 5, batch.size() * 3 / 5);
    }

    @Test
    void withoutUsersConnectionsShareByCost() {
        submit(flooder, 200, put(40_000));
        submit(other, 400, put(10_000));
        List<Command> next = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            next.addAll(advance());
        }
        assertThat(Collections.frequency(next, put(10_000)) / (double) Collections.frequency(next, put(40_000)))
                .isBetween(3.0, 5.0);
    }

    @Test
    void onlyTheConnectionThatFloodsIsRefused() {
        assertThat(submit(flooder, 140, put(1_000_000))).isNotEmpty().containsOnly(TRY_LATER);
        assertThat(submit(other, 2, put(1_000_000))).isEmpty();
        assertThat(metrics.of(WorkClass.BULK).refused.sum()).isPositive();
    }

    @Test
    void onlyTheUserThatFloodsIsRefusedHoweverManyConnectionsItHas() {
        Command large = put(1_000_000).onBehalfOf(Caller.of("heavy"));
        for (int i = 0; i < 140; i++) {
            submit(new Object(), 1, large);
        }
        assertThat(submit(flooder, 1, large)).containsOnly(TRY_LATER);
        assertThat(submit(other, 2, put(1_000_000).onBehalfOf(Caller.of("light"))))
                .isEmpty();
    }

    @Test
    void aRequestThatWaitsTooLongForItsTurnIsToldToTryLater() {
        List<Outcome<CommandResult>> outcomes = submit(flooder, 17, put(100_000));
        nowNanos = TIMEOUT_NANOS / 2 - 1;
        advance();
        queue.expire(++nowNanos);
        assertThat(outcomes).hasSize(5).containsOnly(TRY_LATER);
        submit(flooder, 1, GRANT);
        assertThat(advance()).containsExactly(GRANT);
    }

    @Test
    void afterAStallNoRequestIsSentWithLittleTimeLeft() {
        List<Outcome<CommandResult>> outcomes = submit(flooder, 64, put(1_000_000));
        int open = sent.size();
        nowNanos = TIMEOUT_NANOS * 9 / 10;
        queue.expire(nowNanos);

        advance();

        assertThat(sent).hasSize(open - 1);
        assertThat(outcomes).hasSize(64 - open).containsOnly(TRY_LATER);
    }
}
