package io.althing.node.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.node.environment.Cancellable;
import io.althing.node.environment.PeerMessage;
import io.althing.node.environment.PeerMessage.SnapshotAckStatus;
import io.althing.node.environment.SerialScheduler;
import io.althing.node.metrics.PeerTransferMetrics;
import io.althing.node.metrics.SnapshotTransferMetrics;
import io.althing.raft.log.LogPosition;
import io.althing.raft.log.SnapshotMetadata;
import io.althing.raft.membership.Configuration;
import io.althing.raft.membership.MemberId;
import io.althing.store.engine.Column;
import io.althing.store.engine.Engine;
import io.althing.store.engine.EngineDirectory;
import io.althing.store.engine.MemoryDirectory;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class SnapshotTransferTest {
    private static final long MILLI = 1_000_000;
    private static final long SECOND = 1_000 * MILLI;
    private static final long DELAY_NANOS = MILLI;
    private static final int MIB = 1 << 20;
    private static final MemberId SENDER = new MemberId(1);
    private static final MemberId PEER = new MemberId(2);
    private static final MemberId OTHER_PEER = new MemberId(3);
    private static final SnapshotMetadata POINT =
            new SnapshotMetadata(new LogPosition(3, 70), Configuration.of(List.of(SENDER, PEER)));

    private record Task(long atNanos, long order, Runnable action) {}

    private record Ended(MemberId to, boolean isDelivered, long atNanos) {}

    /// A receiving member: its directory and the snapshots that have arrived.
    private final class ReceivingMember {
        final MemoryDirectory directory = new MemoryDirectory();
        final List<EngineDirectory.Staging> arrived = new ArrayList<>();
        final SnapshotTransferMetrics metrics = new SnapshotTransferMetrics();
        SnapshotReceiver receiver;

        ReceivingMember(MemberId self) {
            directory.open();
            receiver = new SnapshotReceiver(
                    directory::stage,
                    _ -> whyNoSpace,
                    (to, message) -> transmit(self, message),
                    (point, staging, began) -> arrived.add(staging),
                    MemberId::toString,
                    metrics);
        }

        byte @Nullable [] value() {
            try (Engine engine = arrived.getFirst().open()) {
                return engine.get(Column.values()[0], KEY);
            }
        }
    }

    private static final byte[] KEY = {'k'};

    private String whyNoSpace = "";

    private final PriorityQueue<Task> tasks =
            new PriorityQueue<>(Comparator.comparingLong(Task::atNanos).thenComparingLong(Task::order));
    private long nowNanos = 1;
    private long order;
    private final TreeMap<MemberId, ReceivingMember> receiving = new TreeMap<>();
    private final List<Ended> ended = new ArrayList<>();
    private final List<PeerMessage> sent = new ArrayList<>();
    private UnaryOperator<@Nullable PeerMessage> filter = message -> message;

    @Test
    void aSnapshotOfManyChunksArrivesComplete() {
        SnapshotSender sender = sender(0);
        byte[] value = send(sender, PEER, 5 * MIB);
        run(SECOND);
        assertThat(receiving(PEER).value()).isEqualTo(value);
        assertThat(ended).extracting(Ended::isDelivered).containsExactly(true);
        PeerTransferMetrics fromSender = receiving(PEER).metrics.received().get(SENDER);
        assertThat(fromSender.completed.sum()).isEqualTo(1);
        assertThat(fromSender.duration.values().count()).isEqualTo(1);
        assertThat(fromSender.failed.sum()).isZero();
        assertThat(fromSender.isActive()).isFalse();
    }

    @Test
    void aTransferContinuesAfterAConnectionFailure() {
        SnapshotSender sender = sender(4 * MIB);
        byte[] value = send(sender, PEER, 20 * MIB);
        run(2 * SECOND);
        filter = message -> null;
        run(20 * SECOND);
        filter = message -> message;
        int sentBefore = chunks();
        run(5 * SECOND);
        assertThat(receiving(PEER).value()).isEqualTo(value);
        assertThat(ended).extracting(Ended::isDelivered).containsExactly(true);
        int total = 20 * MIB / (512 << 10);
        assertThat(chunks() - sentBefore).isLessThan(total * 3 / 4);
    }

    @Test
    void aSnapshotThatDoesNotFitOnTheDiskIsRefused() {
        whyNoSpace = "the disk is full";
        send(sender(0), PEER, MIB);
        run(SECOND);
        assertThat(ended).extracting(Ended::isDelivered).containsExactly(false);
        assertThat(receiving(PEER).arrived).isEmpty();
    }

    @Test
    void everyMessageMayBeLostOnce() {
        List<Object> lost = new ArrayList<>();
        filter = message -> {
            Object which = message instanceof PeerMessage.SnapshotChunk chunk ? chunk.sequence() : message.getClass();
            boolean isFirst = !lost.contains(which);
            if (isFirst) {
                lost.add(which);
            }
            return isFirst ? null : message;
        };
        SnapshotSender sender = sender(0);
        byte[] value = send(sender, PEER, 5 * MIB);
        run(30 * SECOND);
        assertThat(receiving(PEER).value()).isEqualTo(value);
        assertThat(ended).extracting(Ended::isDelivered).containsExactly(true);
    }

    @Test
    void aTransferStartsWhenThePeerBecomesReachable() {
        filter = message -> nowNanos < 2 * SECOND ? null : message;
        SnapshotSender sender = sender(0);
        byte[] value = send(sender, PEER, 5 * MIB);
        run(5 * SECOND);
        assertThat(receiving(PEER).value()).isEqualTo(value);
        assertThat(ended).extracting(Ended::isDelivered).containsExactly(true);
    }

    @Test
    void aLostAcknowledgementIsRepeated() {
        filter = message -> isDone(message) && !sent.contains(message) ? null : message;
        SnapshotSender sender = sender(0);
        send(sender, PEER, MIB);
        run(10 * SECOND);
        assertThat(receiving(PEER).arrived).hasSize(1);
        assertThat(ended).extracting(Ended::isDelivered).containsExactly(true);
    }

    private static boolean isDone(PeerMessage message) {
        return message instanceof PeerMessage.SnapshotAck ack && ack.status() == SnapshotAckStatus.DONE;
    }

    @Test
    void aTransferToAnUnreachablePeerFailsAfterAMinute() {
        SnapshotSender sender = sender(4 * MIB);
        send(sender, PEER, 20 * MIB);
        run(SECOND);
        filter = message -> null;
        run(58 * SECOND);
        assertThat(ended).isEmpty();
        run(4 * SECOND);
        assertThat(ended).extracting(Ended::isDelivered).containsExactly(false);
        assertThat(sender.indexInProgress(PEER)).isZero();
    }

    @Test
    void aRestartedReceiverRejectsTheRest() {
        SnapshotSender sender = sender(4 * MIB);
        send(sender, PEER, 20 * MIB);
        run(SECOND);
        receiving.put(PEER, new ReceivingMember(PEER));
        run(SECOND);
        assertThat(ended).extracting(Ended::isDelivered).containsExactly(false);
        assertThat(receiving(PEER).arrived).isEmpty();
    }

    @Test
    void aDamagedChunkIsDetectedAtTheEnd() {
        filter = message -> message instanceof PeerMessage.SnapshotChunk chunk && chunk.sequence() == 2
                ? new PeerMessage.SnapshotChunk(
                        chunk.transferId(),
                        chunk.sequence(),
                        chunk.file(),
                        chunk.offset(),
                        new byte[chunk.bytes().length])
                : message;
        SnapshotSender sender = sender(0);
        send(sender, PEER, 2 * MIB);
        run(SECOND);
        assertThat(ended).extracting(Ended::isDelivered).containsExactly(false);
        assertThat(receiving(PEER).arrived).isEmpty();
    }

    @Test
    void theBandwidthLimitIsSharedByAllTransfers() {
        SnapshotSender sender = sender(MIB);
        send(sender, PEER, 4 * MIB);
        send(sender, OTHER_PEER, 4 * MIB);
        run(20 * SECOND);
        assertThat(ended).extracting(Ended::isDelivered).containsExactly(true, true);
        assertThat(ended).allSatisfy(each -> assertThat(each.atNanos).isBetween(7 * SECOND, 9 * SECOND));
    }

    @Test
    void anActiveTransferIsNotReplacedByAnother() {
        SnapshotSender sender = sender(MIB);
        send(sender, PEER, 4 * MIB);
        run(SECOND);
        var fromOther = new PeerMessage.SnapshotBegin(9, 4, POINT, List.of());
        SnapshotReceiver receiver = receiving(PEER).receiver;
        PeerTransferMetrics fromSender = receiving(PEER).metrics.received().get(SENDER);
        assertThat(fromSender.isActive()).isTrue();
        sent.clear();
        receiver.begin(OTHER_PEER, fromOther, nowNanos);
        assertThat(sent).contains(SnapshotSender.rejected(9));

        receiver.onDisconnected(SENDER);
        sent.clear();
        receiver.begin(OTHER_PEER, fromOther, nowNanos);
        assertThat(sent).doesNotContain(SnapshotSender.rejected(9));
        assertThat(fromSender.isActive()).isFalse();
        assertThat(fromSender.failed.sum()).isEqualTo(1);
        run(SECOND);
        assertThat(ended).extracting(Ended::isDelivered).containsExactly(false);
    }

    private SnapshotSender sender(long bytesPerSecond) {
        SnapshotSender[] made = new SnapshotSender[1];
        made[0] = new SnapshotSender(
                () -> nowNanos,
                scheduler(),
                1000,
                bytesPerSecond,
                (to, message) -> transmit(made[0], to, message),
                (to, index, isDelivered) -> ended.add(new Ended(to, isDelivered, nowNanos)));
        tick(made[0]);
        return made[0];
    }

    private void tick(SnapshotSender sender) {
        after(SECOND / 2, () -> {
            sender.tick();
            tick(sender);
        });
    }

    private byte[] send(SnapshotSender sender, MemberId to, int bytes) {
        byte[] value = new byte[bytes];
        new Random(7).nextBytes(value);
        Engine engine = new MemoryDirectory().open();
        Engine.Batch batch = engine.newBatch();
        batch.put(Column.values()[0], KEY, value);
        engine.write(batch);
        answers.put(to, sender);
        sender.begin(to, 3, POINT, engine.checkpoint());
        return value;
    }

    private final TreeMap<MemberId, SnapshotSender> answers = new TreeMap<>();

    private ReceivingMember receiving(MemberId id) {
        return receiving.computeIfAbsent(id, ReceivingMember::new);
    }

    private void transmit(SnapshotSender sender, MemberId to, PeerMessage message) {
        PeerMessage arriving = filter.apply(message);
        sent.add(message);
        after(DELAY_NANOS, () -> {
            SnapshotReceiver receiver = receiving(to).receiver;
            switch (arriving) {
                case PeerMessage.SnapshotBegin begin -> receiver.begin(SENDER, begin, nowNanos);
                case PeerMessage.SnapshotChunk chunk -> receiver.chunk(SENDER, chunk, nowNanos);
                case PeerMessage.SnapshotEnd end -> receiver.end(SENDER, end, nowNanos);
                case null, default -> {}
            }
        });
    }

    private void transmit(MemberId from, PeerMessage message) {
        PeerMessage arriving = filter.apply(message);
        sent.add(message);
        after(DELAY_NANOS, () -> {
            if (arriving instanceof PeerMessage.SnapshotAck ack && answers.containsKey(from)) {
                answers.get(from).onAck(from, ack);
            }
        });
    }

    private int chunks() {
        return (int) sent.stream()
                .filter(PeerMessage.SnapshotChunk.class::isInstance)
                .count();
    }

    private SerialScheduler scheduler() {
        return new SerialScheduler() {
            @Override
            public void execute(Runnable task) {
                after(0, task);
            }

            @Override
            public Cancellable schedule(long delayNanos, Runnable task) {
                after(delayNanos, task);
                return () -> {};
            }

            @Override
            public void close() {}
        };
    }

    private void after(long delayNanos, Runnable task) {
        tasks.add(new Task(nowNanos + delayNanos, order++, task));
    }

    private void run(long nanos) {
        long end = nowNanos + nanos;
        while (!tasks.isEmpty() && tasks.peek().atNanos <= end) {
            Task next = tasks.remove();
            nowNanos = Math.max(nowNanos, next.atNanos);
            next.action.run();
        }
        nowNanos = end;
    }
}
