package io.althing.server.limit;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.store.memory.MemoryPools;
import io.netty.channel.embedded.EmbeddedChannel;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ConnectionLimitsTest {
    private static EmbeddedChannel from(String address) {
        return new EmbeddedChannel() {
            @Override
            public SocketAddress remoteAddress() {
                return new InetSocketAddress(address, 4711);
            }
        };
    }

    @Test
    void oneAddressCannotTakeAllConnections() {
        ConnectionLimits connectionLimits = new ConnectionLimits(4, 2, new ConnectionMemory(new MemoryPools()));
        List<EmbeddedChannel> open = new ArrayList<>();
        for (int i = 0; i < 2; i++) {
            open.add(from("10.0.0.1"));
            assertThat(connectionLimits.admit(open.getLast())).isTrue();
        }
        assertThat(connectionLimits.admit(from("10.0.0.1")))
                .as("a third from there")
                .isFalse();
        assertThat(connectionLimits.admit(from("10.0.0.2"))).isTrue();
        open.getFirst().close();
        assertThat(connectionLimits.admit(from("10.0.0.1"))).isTrue();
    }

    @Test
    void behindAProxyTheLimitOfAnAddressIsThatOfTheClient() {
        ConnectionLimits connectionLimits = new ConnectionLimits(4, 2, new ConnectionMemory(new MemoryPools()));
        List<EmbeddedChannel> open =
                Stream.generate(() -> from("10.0.0.1")).limit(4).toList();
        assertThat(open).allMatch(connectionLimits::admitProxy);
        assertThat(connectionLimits.admitProxy(from("10.0.0.1"))).isFalse();
        InetAddress client = InetAddress.ofLiteral("192.0.2.1");
        assertThat(open).map(each -> connectionLimits.assign(each, client)).containsExactly(true, true, false, false);

        assertThat(connectionLimits.assign(open.get(0), InetAddress.ofLiteral("192.0.2.2")))
                .isTrue();
        assertThat(connectionLimits.assign(open.get(2), client)).isTrue();
        open.get(1).close();
        assertThat(connectionLimits.assign(open.get(3), client)).isTrue();
        assertThat(connectionLimits.open()).isEqualTo(3);
    }

    @Test
    void allConnectionsTogetherAreLimited() {
        ConnectionLimits connectionLimits = new ConnectionLimits(3, 2, new ConnectionMemory(new MemoryPools()));
        for (int i = 0; i < 3; i++) {
            assertThat(connectionLimits.admit(from("10.0.0." + i))).isTrue();
        }
        assertThat(connectionLimits.admit(from("10.0.0.9"))).isFalse();
    }

    @Test
    void theDefaultLimitAllowsManyConnections() {
        ConnectionLimits connectionLimits = ConnectionLimits.ofThisMachine(new ConnectionMemory(new MemoryPools()));
        for (int i = 0; i < 50; i++) {
            assertThat(connectionLimits.admit(from("10.0.0.1"))).isTrue();
        }
    }
}
