package io.althing.node.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.althing.node.ApplyStep;
import io.althing.node.ClusterHealth;
import io.althing.node.SkipState;
import io.althing.node.condition.Warmth;
import io.althing.node.environment.PeerMessage;
import io.althing.node.environment.PeerMessage.FileInfo;
import io.althing.node.environment.PeerMessage.SnapshotAckStatus;
import io.althing.node.environment.PeerMessage.SnapshotStatus;
import io.althing.node.environment.RunPromise;
import io.althing.node.environment.Standing;
import io.althing.raft.Promise;
import io.althing.raft.RaftMessage;
import io.althing.raft.log.EntryKind;
import io.althing.raft.log.LogEntry;
import io.althing.raft.log.LogPosition;
import io.althing.raft.log.SnapshotMetadata;
import io.althing.raft.membership.Configuration;
import io.althing.raft.membership.MemberId;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class PeerMessageCodecTest {
    private final RandomGenerator random =
            RandomGeneratorFactory.of("L64X128MixRandom").create(3);

    /// Mostly small numbers, sometimes the largest long.
    private long number() {
        return switch (random.nextInt(6)) {
            case 0 -> Long.MAX_VALUE;
            case 1 -> 0;
            default -> random.nextLong(1000);
        };
    }

    private byte[] bytes() {
        byte[] bytes = new byte[random.nextInt(5) == 0 ? 0 : random.nextInt(40)];
        random.nextBytes(bytes);
        return bytes;
    }

    private LogPosition position() {
        return new LogPosition(number(), random.nextLong(1000));
    }

    private List<Long> numbers() {
        List<Long> numbers = new ArrayList<>();
        for (int i = random.nextInt(4); i > 0; i--) {
            numbers.add(number());
        }
        return numbers;
    }

    private List<LogEntry> entriesAfter(long index) {
        List<LogEntry> entries = new ArrayList<>();
        for (int i = 1; i <= random.nextInt(4); i++) {
            entries.add(new LogEntry(random.nextLong(1, 9), index + i, EntryKind.values()[random.nextInt(3)], bytes()));
        }
        return entries;
    }

    private PeerMessage append() {
        LogPosition previous = position();
        return new PeerMessage.Consensus(
                new RaftMessage.AppendRequest(number(), previous, entriesAfter(previous.index()), number(), number()));
    }

    private PeerMessage begin() {
        Configuration configuration = Configuration.of(List.of(new MemberId(1), new MemberId(number() + 2)));
        List<FileInfo> files = new ArrayList<>();
        for (int i = random.nextInt(3); i > 0; i--) {
            files.add(new FileInfo("file-ä" + i, number()));
        }
        return new PeerMessage.SnapshotBegin(
                number(), number(), new SnapshotMetadata(position(), configuration), files);
    }

    /// A random message of each kind.
    private PeerMessage promiseReport(Standing standing) {
        var own = new RunPromise(number(), -number(), new Promise(number(), true, number()));
        return new PeerMessage.PromiseReport(number(), -number(), true, own, RunPromise.NONE, standing);
    }

    private List<PeerMessage> oneOfEach() {
        List<RaftMessage> consensus = List.of(
                new RaftMessage.VoteRequest(number(), position(), random.nextBoolean(), random.nextBoolean()),
                new RaftMessage.VoteReply(number(), random.nextBoolean(), random.nextBoolean()),
                new RaftMessage.AppendReply(number(), random.nextBoolean(), number(), position(), number()),
                new RaftMessage.Heartbeat(number(), number(), number()),
                new RaftMessage.HeartbeatReply(number(), number()),
                new RaftMessage.Committed(number(), number()),
                new RaftMessage.TimeoutNow(number()),
                new RaftMessage.BarrierRequest(number(), -number()),
                new RaftMessage.BarrierReply(number(), -number(), number()),
                new RaftMessage.ReadIndexRequest(number(), number()),
                new RaftMessage.ReadIndexReply(number(), number(), -1));
        List<PeerMessage> all = new ArrayList<>();
        consensus.forEach(raftMessage -> all.add(new PeerMessage.Consensus(raftMessage)));
        all.addAll(List.of(
                append(),
                begin(),
                new PeerMessage.Forward(number(), -number(), bytes()),
                new PeerMessage.ForwardBulk((int) number(), new PeerMessage.Forward(number(), number(), bytes())),
                new PeerMessage.ForwardRefused(number(), number()),
                new PeerMessage.KeepAlive(number(), numbers()),
                new PeerMessage.KeepAliveReply(number(), random.nextBoolean(), numbers()),
                new PeerMessage.LeaseQuery(number(), number()),
                new PeerMessage.LeaseQueryReply(number(), random.nextBoolean(), number(), -1),
                new PeerMessage.DiskQuery(),
                new PeerMessage.SkipQuery(new ApplyStep(5, 1, -7, 0, 0)),
                new PeerMessage.SkipReport(new ApplyStep(5, 1, 7, 200, -3), SkipState.SKIPS_AFTER_RESTART),
                new PeerMessage.DiskReport(3),
                new PeerMessage.CommitDelay(true),
                promiseReport(new Standing.Intact()),
                promiseReport(new Standing.Abstaining()),
                promiseReport(new Standing.VotedSince(position())),
                new PeerMessage.StreamFrame(1, 2, 3, new byte[] {4}),
                new PeerMessage.WarmthReport(Warmth.State.STOPPING, true),
                new PeerMessage.ClockQuery(1, -2),
                new PeerMessage.ClockReport(new PeerMessage.ClockQuery(1, -2), 3, true, 1_700_000_000_000L, 5, 6),
                new PeerMessage.StateHashReport(number(), number(), random.nextBoolean()),
                new PeerMessage.StateHashReply(number(), number()),
                new PeerMessage.HealthQuery(number()),
                new PeerMessage.HealthReply(
                        number(),
                        new ClusterHealth(
                                number(),
                                number(),
                                List.of(new ClusterHealth.MemberHealth(
                                        number(), random.nextBoolean(), true, false, number(), number())))),
                new PeerMessage.SnapshotChunk(number(), number(), "", number(), bytes()),
                new PeerMessage.SnapshotEnd(number(), bytes()),
                new PeerMessage.SnapshotAck(number(), number(), SnapshotAckStatus.values()[random.nextInt(3)]),
                new PeerMessage.SnapshotRequest(number(), new MemberId(number() + 1), number(), number()),
                new PeerMessage.SnapshotProgress(
                        number(), new MemberId(number() + 1), number(), SnapshotStatus.values()[random.nextInt(3)])));
        return all;
    }

    private static byte[] encoded(PeerMessage message) {
        ByteBuf out = Unpooled.buffer();
        PeerMessageCodec.encode(message, out);
        return ByteBufUtil.getBytes(out);
    }

    private static PeerMessage decoded(byte[] bytes) {
        return PeerMessageCodec.decode(Unpooled.wrappedBuffer(bytes));
    }

    @Test
    void decodingReversesEncoding() {
        for (int i = 0; i < 500; i++) {
            for (PeerMessage message : oneOfEach()) {
                byte[] bytes = encoded(message);
                PeerMessage back = decoded(bytes);
                assertThat(back).usingRecursiveComparison().isEqualTo(message);
                assertThat(encoded(back)).isEqualTo(bytes);
            }
        }
    }

    @Test
    void allKindsOfMessagesAreTested() {
        List<Class<?>> tested = new ArrayList<>();
        oneOfEach()
                .forEach(message -> tested.add(
                        message instanceof PeerMessage.Consensus(var inner) ? inner.getClass() : message.getClass()));
        assertThat(tested).containsAll(Arrays.asList(RaftMessage.class.getPermittedSubclasses()));
        assertThat(tested)
                .containsAll(Stream.of(PeerMessage.class, PeerMessage.SnapshotTransfer.class)
                        .flatMap(kind -> Arrays.stream(kind.getPermittedSubclasses()))
                        .filter(kind ->
                                kind != PeerMessage.Consensus.class && kind != PeerMessage.SnapshotTransfer.class)
                        .toList());
    }

    @Test
    void aMessageOfTheWrongLengthIsRefused() {
        for (int i = 0; i < 20; i++) {
            for (PeerMessage message : oneOfEach()) {
                byte[] bytes = encoded(message);
                for (int length = 0; length < bytes.length; length++) {
                    byte[] cut = Arrays.copyOf(bytes, length);
                    assertThatThrownBy(() -> decoded(cut))
                            .as("%s cut to %d bytes", message, length)
                            .isInstanceOf(IllegalArgumentException.class);
                }
                assertThatThrownBy(() -> decoded(Arrays.copyOf(bytes, bytes.length + 1)))
                        .isInstanceOf(IllegalArgumentException.class);
            }
        }
    }

    /// Any input is either refused with the documented exception, or decoded to a message that can
    /// be encoded again.
    @Test
    @Tag("extended")
    void damagedAndRandomBytesAreDecodedOrRefused() {
        int refused = 0;
        for (int i = 0; i < 400; i++) {
            for (PeerMessage message : oneOfEach()) {
                byte[] bytes = encoded(message);
                for (int flips = random.nextInt(1, 4); flips > 0; flips--) {
                    bytes[random.nextInt(bytes.length)] ^= (byte) (1 << random.nextInt(8));
                }
                refused += isRefused(bytes) ? 1 : 0;
                byte[] noise = new byte[random.nextInt(60)];
                random.nextBytes(noise);
                refused += isRefused(noise) ? 1 : 0;
            }
        }
        assertThat(refused).isGreaterThan(1000);
    }

    private static boolean isRefused(byte[] bytes) {
        PeerMessage message;
        try {
            message = decoded(bytes);
        } catch (IllegalArgumentException e) {
            return true;
        }
        assertThat(decoded(encoded(message))).usingRecursiveComparison().isEqualTo(message);
        return false;
    }

    @Test
    void anInvalidCountIsRefusedBeforeAllocation() {
        for (int count : new int[] {Integer.MAX_VALUE, -1, 1 << 30}) {
            ByteBuf out = Unpooled.buffer();
            PeerMessageCodec.encode(new PeerMessage.KeepAlive(7, List.of()), out);
            out.setInt(out.writerIndex() - Integer.BYTES, count);
            assertThatThrownBy(() -> PeerMessageCodec.decode(out))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessage("message with an invalid number of items: " + count);
        }
    }
}
