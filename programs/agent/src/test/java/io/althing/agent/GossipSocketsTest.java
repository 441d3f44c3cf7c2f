package io.althing.agent;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.gossip.message.Agent;
import io.althing.gossip.message.AgentStatus;
import io.althing.gossip.packet.GossipKeys;
import io.althing.gossip.packet.PacketError;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class GossipSocketsTest {
    private static final GossipKeys KEYS = GossipKeys.parse(List.of("MDEyMzQ1Njc4OWFiY2RlZg=="));

    /// An agent without a registry.
    private static final class Peer implements GossipLoop.Registry, AutoCloseable {
        final InetSocketAddress address =
                new InetSocketAddress(InetAddress.getLoopbackAddress(), AgentProcessTest.port());
        final GossipSockets sockets = new GossipSockets(address, KEYS);
        final GossipLoop loop;

        Peer(String name) throws IOException {
            loop = new GossipLoop(name, AgentOptions.text(address), sockets, this);
            sockets.start(loop);
        }

        @Override
        public void recordFailure(Agent failed) {}

        @Override
        public void recordAlive() {}

        @Override
        public void close() throws IOException {
            loop.close();
            sockets.close();
        }
    }

    @Test
    @Tag("extended")
    void agentsExchangeTablesOfAnySize() throws Exception {
        try (var one = new Peer("one");
                var two = new Peer("two")) {
            one.loop.receiveTable(IntStream.range(0, 1_000)
                    .mapToObj(i -> new Agent("agent-" + i, AgentOptions.text(two.address), 1, AgentStatus.ALIVE))
                    .toList());
            two.sockets.join(AgentOptions.text(one.address), two.loop);
            AgentProcessTest.await(() -> two.loop.agents().size() == 1_002);
            AgentProcessTest.await(() -> one.loop.agents().size() == 1_002);
        }
    }

    /// Each connection could make the agent hold megabytes otherwise.
    @Test
    void aClientWithoutTheKeyIsRefusedAfterItsFirstPacket() throws Exception {
        try (var agent = new Peer("one");
                var stranger = new Socket(agent.address.getAddress(), agent.address.getPort())) {
            var out = new DataOutputStream(stranger.getOutputStream());
            out.writeShort(0xFF);
            out.write(new byte[0xFF]);
            AgentProcessTest.await(() -> agent.sockets.dropped(PacketError.MALFORMED) == 1);
            assertThat(stranger.getInputStream().read()).isEqualTo(-1);
        }
    }
}
