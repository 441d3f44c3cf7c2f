package io.althing.client.rpc;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.InsecureChannelCredentials;
import io.grpc.NameResolverRegistry;
import java.net.URI;
import org.junit.jupiter.api.Test;

class UnixSocketChannelsTest {
    @Test
    void aTransportWithoutUnixSocketsIsNamedAsTheReason() {
        assertThatThrownBy(() -> UnixSocketChannels.builder(
                        URI.create("unix:///run/althing.sock"),
                        InsecureChannelCredentials.create(),
                        new NameResolverRegistry()))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageStartingWith("cannot connect to unix:///run/althing.sock: Unix sockets need Linux");
    }
}
