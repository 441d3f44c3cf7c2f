package io.althing.server.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.node.environment.HandshakeRefusal;
import io.althing.node.environment.KnownPeers;
import io.althing.node.environment.Peer;
import io.althing.node.environment.PeerListener;
import io.althing.node.environment.PeerMessage;
import io.althing.node.transport.NettyPeerNetwork;
import io.althing.raft.RaftMessage;
import io.althing.raft.log.LogPosition;
import io.althing.raft.membership.MemberId;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/// Tests the replies that bypass the event loop. It is here because only the server has Netty's
/// native transport, which those replies need.
class DirectRepliesTest {
    private static final long WAIT_SECONDS = 60;

    private Side sender;
    private Side receiver;

    private static final class Side implements PeerListener {
        final MemberId id;
        final NettyPeerNetwork network;
        final LinkedBlockingQueue<PeerMessage> messages = new LinkedBlockingQueue<>();
        final CompletableFuture<Void> connection = new CompletableFuture<>();

        Side(long number) throws IOException {
            id = new MemberId(number);
            var endpoint = new Peer.Endpoint(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), false);
            network =
                    new NettyPeerNetwork(new NettyPeerNetwork.Identity(9, id), List.of(endpoint), null, new Random(1));
        }

        void connectTo(Side other) {
            String url =
                    "http://127.0.0.1:" + other.network.addresses().getFirst().getPort();
            network.knownPeers(new KnownPeers(
                    new TreeMap<>(Map.of(other.id, List.of(url))), new TreeMap<>(), new TreeMap<>(), new TreeSet<>()));
            network.start(new UUID(1, id.value()), this);
        }

        /// Blocks the event loop until the result is completed.
        CompletableFuture<Void> block() {
            var blocked = new CompletableFuture<Void>();
            var released = new CompletableFuture<Void>();
            network.scheduler((_, cause) -> blocked.completeExceptionally(cause))
                    .execute(() -> {
                        blocked.complete(null);
                        released.join();
                    });
            blocked.join();
            return released;
        }

        void expect(long index) throws InterruptedException {
            assertThat(messages.poll(WAIT_SECONDS, TimeUnit.SECONDS))
                    .isEqualTo(new PeerMessage.Consensus(reply(index)));
        }

        @Override
        public void received(MemberId from, PeerMessage message) {
            messages.add(message);
        }

        @Override
        public void connected(MemberId peer) {
            connection.complete(null);
        }

        @Override
        public void disconnected(MemberId peer, boolean isBulk) {}

        @Override
        public void peerDown(MemberId peer) {}

        @Override
        public void accepted(MemberId peer, UUID directory) {}

        @Override
        public void unknownPeerConnected(MemberId member, List<String> urls) {}

        @Override
        public void replacementRequested(MemberId lost, UUID directory, Consumer<String> answer) {}

        @Override
        public void refused(MemberId by, HandshakeRefusal reason) {}
    }

    private static RaftMessage.AppendReply reply(long index) {
        return new RaftMessage.AppendReply(1, true, index, LogPosition.ZERO, 0);
    }

    @BeforeEach
    void connect() throws Exception {
        sender = new Side(1);
        receiver = new Side(2);
        receiver.connectTo(sender);
        sender.connectTo(receiver);
        sender.connection.get(WAIT_SECONDS, TimeUnit.SECONDS);
    }

    @AfterEach
    void close() {
        sender.network.close();
        receiver.network.close();
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void aReplyNeedsNoEventLoop() throws Exception {
        CompletableFuture<Void> loop = sender.block();
        try {
            sender.network.sendDirectly(receiver.id, reply(1));

            receiver.expect(1);
        } finally {
            loop.complete(null);
        }
    }

    @Test
    void directAndQueuedMessagesKeepTheirOrderWhenTheSocketIsFull() throws Exception {
        long count = 0;
        CompletableFuture<Void> receiving = receiver.block();
        CompletableFuture<Void> sending = sender.block();
        try {
            // The first message that is queued follows one that the socket has refused or cut.
            while (sender.network.connectionStates().getFirst().queuedMessages() == 0) {
                sender.network.sendDirectly(receiver.id, reply(++count));
            }
        } finally {
            sending.complete(null);
            receiving.complete(null);
        }
        for (int i = 0; i < 2_000; i++) {
            sender.network.sendDirectly(receiver.id, reply(++count));
            sender.network.send(receiver.id, new PeerMessage.Consensus(reply(++count)));
        }

        for (long index = 1; index <= count; index++) {
            receiver.expect(index);
        }
    }
}
