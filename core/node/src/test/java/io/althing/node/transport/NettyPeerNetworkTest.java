package io.althing.node.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.althing.node.environment.HandshakeRefusal;
import io.althing.node.environment.KnownPeers;
import io.althing.node.environment.Peer;
import io.althing.node.environment.PeerListener;
import io.althing.node.environment.PeerMessage;
import io.althing.raft.membership.MemberId;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class NettyPeerNetworkTest {
    private static final long CLUSTER = 9;
    private static final MemberId A = new MemberId(1);
    private static final MemberId B = new MemberId(2);
    private static final MemberId GONE = new MemberId(9);
    private static final UUID DIRECTORY_A = new UUID(1, 1);
    private static final UUID DIRECTORY_B = new UUID(2, 2);

    private final List<NettyPeerNetwork> open = new ArrayList<>();

    /// Records the events of one side as text.
    private static final class RecordingListener implements PeerListener {
        final LinkedBlockingQueue<String> events = new LinkedBlockingQueue<>();

        @Override
        public void received(MemberId from, PeerMessage message) {
            events.add(from + " sent " + message);
        }

        @Override
        public void connected(MemberId peer) {
            events.add("connected " + peer);
        }

        @Override
        public void disconnected(MemberId peer, boolean isBulk) {
            events.add((isBulk ? "bulk disconnected  " : "disconnected ") + peer);
        }

        @Override
        public void peerDown(MemberId peer) {
            events.add("down " + peer);
        }

        @Override
        public void accepted(MemberId peer, UUID directory) {
            events.add("accepted " + peer + " with " + directory);
        }

        @Override
        public void unknownPeerConnected(MemberId member, List<String> urls) {
            events.add("unknown peer " + member + " at " + urls);
        }

        @Override
        public void replacementRequested(MemberId lost, UUID directory, Consumer<String> answer) {
            events.add("replacement of " + lost + " from " + directory);
            answer.accept(lost.equals(B) ? "" : "not here");
        }

        @Override
        public void refused(MemberId by, HandshakeRefusal reason) {
            events.add("refused by " + by + ": " + reason);
        }

        void await(String expected) throws InterruptedException {
            long deadlineNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(20);
            List<String> before = new ArrayList<>();
            while (true) {
                String next = events.poll(deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
                if (next == null) {
                    throw new AssertionError("missing event: " + expected + "; received: " + before);
                }
                if (next.equals(expected)) {
                    return;
                }
                before.add(next);
            }
        }
    }

    private NettyPeerNetwork network(long clusterId, MemberId self, int port) throws IOException {
        return network(
                clusterId,
                self,
                port,
                RandomGeneratorFactory.of("L64X128MixRandom").create(1));
    }

    private NettyPeerNetwork network(long clusterId, MemberId self, int port, RandomGenerator random)
            throws IOException {
        NettyPeerNetwork network = new NettyPeerNetwork(
                new NettyPeerNetwork.Identity(clusterId, self),
                List.of(new Peer.Endpoint(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), false)),
                null,
                random);
        open.add(network);
        return network;
    }

    private static SortedMap<MemberId, List<String>> at(MemberId id, int port) {
        return new TreeMap<>(Map.of(id, List.of("http://127.0.0.1:" + port)));
    }

    private static KnownPeers knownPeers(SortedMap<MemberId, List<String>> urls) {
        return new KnownPeers(urls, new TreeMap<>(), new TreeMap<>(), new TreeSet<>());
    }

    private static int port(NettyPeerNetwork network) {
        return network.addresses().getFirst().getPort();
    }

    @AfterEach
    void close() {
        open.forEach(NettyPeerNetwork::close);
    }

    @Test
    void everyStopAndRestartOfAPeerIsReported() throws Exception {
        RecordingListener byA = new RecordingListener();
        NettyPeerNetwork a = network(CLUSTER, A, 0);
        NettyPeerNetwork b = network(CLUSTER, B, 0);
        int portOfB = port(b);
        a.knownPeers(knownPeers(at(B, portOfB)));
        a.start(DIRECTORY_A, byA);
        for (int round = 1; round <= 30; round++) {
            RecordingListener byB = new RecordingListener();
            b.knownPeers(knownPeers(at(A, port(a))));
            b.start(DIRECTORY_B, byB);
            byA.await("connected " + B);
            byB.await("connected " + A);
            PeerMessage question = new PeerMessage.LeaseQuery(round, 7);
            a.send(B, question);
            byB.await(A + " sent " + question);
            b.send(A, question);
            byA.await(B + " sent " + question);
            b.close();
            byA.await("disconnected " + B);
            byA.await("down " + B);
            assertThat(a.traffic().get(B).disconnected.sum()).isEqualTo(round);
            b = network(CLUSTER, B, portOfB);
        }
    }

    @Test
    void aSnapshotOpensAConnectionOfItsOwn() throws Exception {
        RecordingListener byA = new RecordingListener();
        NettyPeerNetwork a = network(CLUSTER, A, 0);
        try (ServerSocket b = new ServerSocket(0, 9, InetAddress.getLoopbackAddress())) {
            a.knownPeers(knownPeers(at(B, b.getLocalPort())));
            a.start(DIRECTORY_A, byA);
            try (Socket control = b.accept()) {
                assertThat(acceptHandshake(control).isBulk()).isFalse();
                byA.await("connected " + B);
                assertThat(a.connectionStates()).hasSize(1);
                a.send(B, new PeerMessage.SnapshotEnd(7, new byte[32]));
                try (Socket bulk = b.accept()) {
                    assertThat(acceptHandshake(bulk).isBulk()).isTrue();
                    assertThat(bulk.getInputStream().read())
                            .as("the message that opened it arrives")
                            .isNotNegative();
                    assertThat(a.connectionStates()).hasSize(2);
                }
                byA.await("bulk disconnected  " + B);
            }
            byA.await("disconnected " + B);
        }
    }

    /// Otherwise the receiver would wait for a transfer that its sender has given up, and reject others.
    @Test
    void messagesThatWaitedForAFailedAttemptAreNotSentLater() throws Exception {
        RecordingListener byA = new RecordingListener();
        NettyPeerNetwork a = network(CLUSTER, A, 0);
        try (ServerSocket b = new ServerSocket(0, 9, InetAddress.getLoopbackAddress())) {
            a.knownPeers(knownPeers(at(B, b.getLocalPort())));
            a.start(DIRECTORY_A, byA);
            try (Socket control = b.accept()) {
                acceptHandshake(control);
                a.send(B, new PeerMessage.SnapshotEnd(7, new byte[32]));
                b.accept().close();
                try (Socket _ = b.accept()) {
                    assertThat(a.connectionStates()).hasSize(2).allMatch(state -> state.queuedMessages() == 0);
                    assertThat(a.traffic().get(B).unsent.sum()).isEqualTo(1);
                }
            }
        }
    }

    private static HandshakeRequest acceptHandshake(Socket socket) throws IOException {
        ByteBuf in = Unpooled.buffer();
        HandshakeRequest handshakeRequest = null;
        while (handshakeRequest == null) {
            in.writeByte(socket.getInputStream().read());
            handshakeRequest = HandshakeRequest.decode(in);
        }
        socket.getOutputStream().write(new byte[] {HandshakeResponse.ACCEPTED, ~HandshakeResponse.ACCEPTED});
        return handshakeRequest;
    }

    @Test
    void aPeerThatConnectsIsConnectedToAtOnce() throws Exception {
        RecordingListener byA = new RecordingListener();
        NettyPeerNetwork a = network(CLUSTER, A, 0, new LongestDelays());
        NettyPeerNetwork b = network(CLUSTER, B, 0);
        int portOfB = port(b);
        b.close();
        a.knownPeers(knownPeers(at(B, portOfB)));
        a.start(DIRECTORY_A, byA);
        byA.await("down " + B);

        b = network(CLUSTER, B, portOfB);
        b.knownPeers(knownPeers(at(A, port(a))));
        b.start(DIRECTORY_B, new RecordingListener());

        byA.await("connected " + B);
    }

    /// Produces delays so long that there is no second attempt during a test.
    private static final class LongestDelays implements RandomGenerator {
        @Override
        public long nextLong() {
            return 0;
        }

        @Override
        public long nextLong(long bound) {
            return TimeUnit.HOURS.toNanos(1);
        }
    }

    @Test
    void invalidMembersAreRefusedWithAReason() throws Exception {
        RecordingListener byA = new RecordingListener();
        NettyPeerNetwork a = network(CLUSTER, A, 0);
        NettyPeerNetwork b = network(CLUSTER, B, 0);
        a.knownPeers(new KnownPeers(
                at(B, port(b)), new TreeMap<>(Map.of(B, DIRECTORY_B)), new TreeMap<>(), new TreeSet<>(Set.of(GONE))));
        a.start(DIRECTORY_A, byA);

        assertRefused(network(CLUSTER + 1, B, 0), port(a), DIRECTORY_B, HandshakeRefusal.WRONG_CLUSTER);
        assertRefused(network(CLUSTER, B, 0), port(a), DIRECTORY_A, HandshakeRefusal.WRONG_DIRECTORY);
        assertRefused(network(CLUSTER, new MemberId(3), 0), port(a), DIRECTORY_B, HandshakeRefusal.UNKNOWN_MEMBER);
        assertRefused(network(CLUSTER, GONE, 0), port(a), DIRECTORY_B, HandshakeRefusal.REMOVED);
        NettyPeerNetwork misconfigured = network(CLUSTER, B, 0);
        RecordingListener byMisconfigured = new RecordingListener();
        misconfigured.knownPeers(knownPeers(at(new MemberId(4), port(a))));
        misconfigured.start(DIRECTORY_B, byMisconfigured);
        byMisconfigured.await("refused by " + new MemberId(4) + ": " + HandshakeRefusal.WRONG_MEMBER);

        RecordingListener byB = new RecordingListener();
        b.knownPeers(knownPeers(at(A, port(a))));
        b.start(DIRECTORY_B, byB);
        byB.await("connected " + A);
        byA.await("connected " + B);
        assertThat(byA.events).noneMatch(events -> events.contains(" sent "));
    }

    @Test
    void aRemovedMemberIsDisconnectedAndRefused() throws Exception {
        RecordingListener byA = new RecordingListener();
        NettyPeerNetwork a = network(CLUSTER, A, 0);
        NettyPeerNetwork b = network(CLUSTER, B, 0);
        a.knownPeers(knownPeers(at(B, port(b))));
        a.start(DIRECTORY_A, byA);
        RecordingListener byB = new RecordingListener();
        b.knownPeers(knownPeers(at(A, port(a))));
        b.start(DIRECTORY_B, byB);
        byB.await("connected " + A);

        a.knownPeers(new KnownPeers(new TreeMap<>(), new TreeMap<>(), new TreeMap<>(), new TreeSet<>(Set.of(B))));

        byB.await("disconnected " + A);
        byB.await("refused by " + A + ": " + HandshakeRefusal.REMOVED);
    }

    @Test
    void aMemberIsDisconnectedWhenItsDirectoryTurnsOutToBeAnother() throws Exception {
        RecordingListener byA = new RecordingListener();
        NettyPeerNetwork a = network(CLUSTER, A, 0);
        NettyPeerNetwork b = network(CLUSTER, B, 0);
        a.knownPeers(knownPeers(at(B, port(b))));
        a.start(DIRECTORY_A, byA);
        RecordingListener byB = new RecordingListener();
        b.knownPeers(knownPeers(at(A, port(a))));
        b.start(DIRECTORY_B, byB);
        byB.await("connected " + A);
        byA.await("accepted " + B + " with " + DIRECTORY_B);

        a.knownPeers(new KnownPeers(
                at(B, port(b)), new TreeMap<>(), new TreeMap<>(Map.of(B, DIRECTORY_A)), new TreeSet<>()));

        byB.await("disconnected " + A);
        byB.await("refused by " + A + ": " + HandshakeRefusal.WRONG_DIRECTORY);
    }

    @Test
    void anUnknownMemberWithValidUrlsIsAccepted() throws Exception {
        RecordingListener byA = new RecordingListener();
        NettyPeerNetwork a = network(CLUSTER, A, 0);
        a.start(DIRECTORY_A, byA);
        NettyPeerNetwork b = network(CLUSTER, B, 0);
        SortedMap<MemberId, List<String>> urls = at(A, port(a));
        urls.putAll(at(B, port(b)));
        RecordingListener byB = new RecordingListener();
        b.knownPeers(knownPeers(urls));
        b.start(DIRECTORY_B, byB);

        byA.await("unknown peer " + B + " at [http://127.0.0.1:" + port(b) + "]");
        byB.await("connected " + A);
    }

    @Test
    void aJoiningMemberReceivesTheMemberList() throws Exception {
        NettyPeerNetwork a = network(CLUSTER, A, 0);
        a.knownPeers(new KnownPeers(
                at(B, 7), new TreeMap<>(Map.of(B, DIRECTORY_B)), new TreeMap<>(), new TreeSet<>(List.of(GONE))));
        a.start(DIRECTORY_A, new RecordingListener());

        ClusterInfo clusterInfo;
        try (PeerQueryClient call = new PeerQueryClient(null)) {
            clusterInfo = call.ask(Peer.Endpoint.of("http://127.0.0.1:" + port(a)), Duration.ofSeconds(10));
        }

        assertThat(clusterInfo)
                .isEqualTo(new ClusterInfo(
                        CLUSTER,
                        A.value(),
                        List.of(new ClusterInfo.ListedMember(B, true, List.of("http://127.0.0.1:7"))),
                        List.of(GONE)));
    }

    @Test
    void onlyMembersOfTheClusterReceiveMemberInfo() throws Exception {
        NettyPeerNetwork a = network(CLUSTER, A, 0);
        a.memberInfoSource(topic -> topic + " of a");
        a.start(DIRECTORY_A, new RecordingListener());
        Peer.Endpoint where = Peer.Endpoint.of("http://127.0.0.1:" + port(a));
        Duration timeout = Duration.ofSeconds(10);
        try (PeerQueryClient call = a.newQueryClient()) {
            for (MemberInfoRequest.Topic topic : MemberInfoRequest.Topic.values()) {
                assertThat(call.ask(where, new MemberInfoRequest(CLUSTER, topic), timeout))
                        .isEqualTo(topic + " of a");
            }
            assertThatThrownBy(() -> call.ask(
                            where, new MemberInfoRequest(CLUSTER + 1, MemberInfoRequest.Topic.STATUS), timeout))
                    .hasMessage("it closed the connection without a response");
        }
    }

    @Test
    void aReplacementRequestIsAnsweredWithTheResultOrAReason() throws Exception {
        NettyPeerNetwork a = network(CLUSTER, A, 0);
        a.knownPeers(knownPeers(at(B, 7)));
        a.start(DIRECTORY_A, new RecordingListener());
        Peer.Endpoint where = Peer.Endpoint.of("http://127.0.0.1:" + port(a));
        Duration timeout = Duration.ofSeconds(10);
        try (PeerQueryClient call = new PeerQueryClient(null)) {
            assertThat(call.ask(where, new ReplacementRequest(CLUSTER, B, DIRECTORY_B), timeout)
                            .memberAt(List.of("http://127.0.0.1:7")))
                    .isPresent();
            assertThatThrownBy(() -> call.ask(where, new ReplacementRequest(CLUSTER, GONE, DIRECTORY_B), timeout))
                    .hasMessage("not here");
            assertThatThrownBy(() -> call.ask(where, new ReplacementRequest(CLUSTER + 1, B, DIRECTORY_B), timeout))
                    .hasMessage("it belongs to another cluster");
        }
    }

    private void assertRefused(NettyPeerNetwork member, int port, UUID directory, HandshakeRefusal reason)
            throws InterruptedException {
        RecordingListener listener = new RecordingListener();
        member.knownPeers(knownPeers(at(A, port)));
        member.start(directory, listener);
        listener.await("refused by " + A + ": " + reason);
        member.close();
    }
}
