package io.althing.tasks.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class EndpointTest {
    private static Endpoint endpoint(String secret, AtomicInteger served) {
        Endpoint endpoint = new Endpoint("127.0.0.1", secret, 0);
        endpoint.on(WireMessage.Chunk.class, (from, chunk) -> {
            served.incrementAndGet();
            from.reply().accept(chunk);
        });
        endpoint.start();
        return endpoint;
    }

    @Test
    void onlyPeersWithTheSecretAreServed() {
        AtomicInteger served = new AtomicInteger();
        byte[] bytes = new byte[5 << 20];
        new Random(1).nextBytes(bytes);
        try (Endpoint server = endpoint("right", served);
                Endpoint friend = endpoint("right", served);
                Endpoint stranger = endpoint("wrong", served)) {
            assertThat(stranger.ask(server.address(), new WireMessage.Chunk(bytes))
                            .join())
                    .isInstanceOf(WireMessage.Refused.class);
            assertThat(served).hasValue(0);
            assertThat(Arrays.equals(
                            ((WireMessage.Chunk) friend.ask(server.address(), new WireMessage.Chunk(bytes))
                                            .join())
                                    .bytes(),
                            bytes))
                    .isTrue();
        }
    }

    @Test
    void theAcceptorRefusesItsOwnProofReflected() throws IOException {
        Handshake acceptor = new Handshake("right", "b", "");
        byte[] proof = acceptor.receive(new Handshake("wrong", "a", "b").greet());
        assertThatThrownBy(() -> acceptor.receive(proof)).hasMessageContaining("secret");
        assertThat(acceptor.isDone()).isFalse();
    }

    @Test
    @SuppressWarnings("NullAway") // A stranger can send null.
    void aGreetingNeedsASender() {
        byte[] greeting = RecordCodec.encode(new Handshake.Greeting(RecordCodec.version(), null, "b", new byte[16]));
        assertThatThrownBy(() -> new Handshake("right", "b", "").receive(greeting))
                .isInstanceOf(IOException.class);
    }

    @Test
    void silentStrangersKeepNoPeerOut() throws IOException {
        List<Socket> strangers = new ArrayList<>();
        try (Endpoint server = endpoint("right", new AtomicInteger());
                Endpoint friend = endpoint("right", new AtomicInteger())) {
            int port = Integer.parseInt(server.address().replaceAll(".*:|/.*", ""));
            while (strangers.size() < Endpoint.HANDSHAKES_MAX) {
                strangers.add(new Socket(InetAddress.getByName("127.0.0.1"), port));
            }
            assertThat(friend.ask(server.address(), new WireMessage.Chunk(new byte[1]))
                            .join())
                    .isInstanceOf(WireMessage.Chunk.class);
        } finally {
            for (Socket stranger : strangers) {
                stranger.close();
            }
        }
    }
}
