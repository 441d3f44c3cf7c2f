package io.althing.fuzz.ports;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.fuzz.Campaign;
import io.althing.fuzz.ports.FuzzedMember.Port;
import io.althing.protocol.seata.wire.Frame;
import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Sends changed and generated requests to every route of a running member, and damaged bytes to
/// every port, beside clients that do not read or do not finish. The member must log no exception,
/// report no internal error, stay within its memory, and serve a well-behaved client.
@Tag("thorough")
class PortsFuzzTest {
    /// What valid requests store would fill the small heap in the end.
    private static final int SEEDS_FOR_A_MEMBER = 20;

    private static final int SEEDS_IN_SUITE = 2;
    private static final int DAMAGED_STREAMS_FOR_A_PORT = 25;
    private static final String HELD = "althing_budget_held_bytes{budget=\"%s\"}";

    private final List<Closeable> hostile = new ArrayList<>();
    private final Reach reach = new Reach();
    private FuzzedMember member;
    private List<Request> valid;
    private int seedsTried;

    @Test
    void noBytesAtAnyPortHarmAMember(@TempDir Path root) throws Exception {
        List<Example> examples = Example.all();
        var seeds = Campaign.seeds(SEEDS_IN_SUITE).iterator();
        for (int members = 0; seeds.hasNext(); members++) {
            try (var started = new FuzzedMember(root.resolve("member-" + members))) {
                member = started;
                List<GrpcMethod> methods = GrpcMethod.all(member.call("/metrics", null));
                long seed = 0;
                try {
                    for (int i = 0; i < SEEDS_FOR_A_MEMBER && seeds.hasNext(); i++) {
                        seed = seeds.next();
                        member.requireLogin(seed % 4 != 2);
                        trySeed(seed, new Traffic(member, seed, examples, methods, reach));
                    }
                    member.requireLogin(true);
                    try (var traffic = new Traffic(member, seed, examples, methods, reach)) {
                        traffic.sendAsRoot();
                    }
                    member.call("/version", null);
                    assertNoDefect();
                } catch (Exception | AssertionError e) {
                    String log = String.join("\n", reach.defects()) + "\n" + String.join("\n", member.failuresInLog());
                    throw new AssertionError("seed %d failed: %s%n%s%n%s".formatted(seed, e, log, reach), e);
                }
            }
        }
        System.out.printf("Replies to the changed and generated requests of %d seeds:%n%s", seedsTried, reach);
    }

    private void trySeed(long seed, Traffic traffic) throws Exception {
        try (traffic) {
            var random = new SplittableRandom(seed);
            valid = traffic.valid();
            if (seed % 2 == 0) {
                neverRead(random);
                neverEndCalls();
            } else {
                neverFinish(random);
                neverCompleteLongRequests();
            }
            sendDamagedBytes(random);
            traffic.sendExamples();
            traffic.sendGenerated();
            String value = Base64.getEncoder().encodeToString(Wire.bytes(seed));
            member.call("/v3/kv/put", "{\"key\":\"d2VsbA==\",\"value\":\"" + value + "\"}");
            assertThat(member.call("/v3/kv/range", "{\"key\":\"d2VsbA==\"}")).contains(value);
            assertThat(member.metric(HELD.formatted("connections")))
                    .isLessThanOrEqualTo(member.metric("althing_budget_max_bytes{budget=\"connections\"}"));
            if (++seedsTried == SEEDS_IN_SUITE) {
                // Which requests succeed depends on the order in which they arrive.
                for (int i = 0; i < 2 && !reach.missed().isEmpty(); i++) {
                    traffic.sendExamples();
                }
                member.await(
                        "the handlers of all formats have replied often enough",
                        () -> reach.missed().isEmpty());
            }
        } finally {
            disconnect();
        }
        for (String budget : List.of("inbound", "answers", "work")) {
            member.await("the memory of " + budget + " is free", () -> member.metric(HELD.formatted(budget)) == 0);
        }
        // The connections of this test itself count too.
        member.await("the memory of connections is free", () -> member.metric(HELD.formatted("connections")) < 1 << 19);
    }

    private void assertNoDefect() throws IOException {
        assertThat(reach.defects().size()).as("internal errors").isZero();
        assertThat(member.failuresInLog().size()).as("failures in the log").isZero();
    }

    /// Returns the bytes of a valid request for a port. A port without any gets those of the
    /// others.
    private byte[] validBytes(SplittableRandom random, Port port) {
        List<Request> own = valid.stream()
                .filter(request -> request.port().equals(port.name()))
                .toList();
        if (port.name().equals("client") && random.nextInt(10) == 0) {
            byte[] text = Wire.bytes("{\"token\":\"\",\"seed\":1,\"members\":3,\"until\":100}");
            return Wire.bytes(
                    "GET /ui/lab HTTP/1.1\r\nHost: localhost\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n",
                    "Sec-WebSocket-Version: 13\r\nSec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==\r\n\r\n",
                    (short) 0x81fe,
                    (short) text.length,
                    0,
                    text);
        }
        return Mutations.any(random, own.isEmpty() || random.nextInt(20) == 0 ? valid : own)
                .bytes();
    }

    /// Damages handshakes and frames, too. The connections stay open, because a busy member drops
    /// the request of a client that has left.
    private void sendDamagedBytes(SplittableRandom random) throws IOException {
        for (Port port : member.ports()) {
            for (int i = 0; i < DAMAGED_STREAMS_FOR_A_PORT; i++) {
                byte[] bytes = Mutations.of(random, validBytes(random, port));
                if (port.isUdp()) {
                    try (var socket = new DatagramSocket()) {
                        socket.send(new DatagramPacket(bytes, Math.min(bytes.length, 8_000), port.address()));
                    }
                } else {
                    connect(port, bytes);
                }
            }
        }
    }

    private List<Port> tcpPorts() {
        return member.ports().stream().filter(port -> !port.isUdp()).toList();
    }

    private void neverRead(SplittableRandom random) throws IOException {
        for (int i = 0; i < 10; i++) {
            connect(member.ports().getFirst(), Wire.bytes("GET /ui/console.js HTTP/1.1\r\n\r\n".repeat(5_000)));
        }
        for (Port port : tcpPorts()) {
            byte[] request = validBytes(random, port);
            var repeated = new ByteArrayOutputStream();
            for (int i = 0; i < 300; i++) {
                repeated.writeBytes(request);
            }
            connect(port, repeated.toByteArray());
        }
    }

    private void neverFinish(SplittableRandom random) throws IOException {
        for (Port port : tcpPorts()) {
            for (int i = 0; i < 20; i++) {
                byte[] request = validBytes(random, port);
                connect(port, Arrays.copyOf(request, random.nextInt(request.length)));
            }
        }
    }

    /// Each of these requests has 4 KB, and 100 KB when it is parsed.
    /// Others get no window for their responses.
    private void neverEndCalls() throws IOException, InterruptedException {
        member.call("/v3/kv/put", "{\"key\":\"YWxs\",\"value\":\"" + "A".repeat(400_000) + "\"}");
        var unfinished = new ByteArrayOutputStream();
        var unread = new ByteArrayOutputStream();
        for (int stream = 1; stream < 400; stream += 2) {
            byte[] empties = Wire.bytes("\n\0".repeat(2_000));
            unfinished.writeBytes(
                    Wire.bytes(Wire.call(stream, "etcdserverpb.KV/Txn"), Wire.message(stream, empties, false)));
            unread.writeBytes(Wire.bytes(
                    Wire.call(stream, "etcdserverpb.KV/Range"), Wire.message(stream, Wire.field(1, "all"), true)));
        }
        for (int i = 0; i < 12; i++) {
            connect(member.ports().getFirst(), Wire.bytes(Wire.http2(0), unfinished.toByteArray()));
        }
        connect(member.ports().getFirst(), Wire.bytes(Wire.http2(0), unread.toByteArray()));
    }

    /// Together they are larger than the member's memory.
    private void neverCompleteLongRequests() throws IOException {
        List<byte[]> beginnings = List.of(
                Wire.bytes("POST /v1/txn HTTP/1.1\r\nContent-Length: 1000000\r\n\r\n"),
                Wire.bytes(1_000_000),
                BinaryRequests.seataHead(Frame.Type.REQUEST, 1_000_000));
        for (byte[] beginning : beginnings) {
            byte[] request = Arrays.copyOf(beginning, 990_000);
            for (Port port : tcpPorts()) {
                for (int i = 0; i < 50; i++) {
                    if (!connect(port, request)) {
                        break;
                    }
                }
            }
        }
    }

    /// Opens a connection that stays open and is never read from.
    /// Returns whether all bytes were taken.
    private boolean connect(Port port, byte[] bytes) throws IOException {
        SocketChannel channel = SocketChannel.open(port.address());
        hostile.add(channel);
        channel.configureBlocking(false);
        ByteBuffer rest = ByteBuffer.wrap(bytes);
        try {
            for (int pauses = 0; rest.hasRemaining() && pauses < 50; ) {
                if (channel.write(rest) == 0) {
                    pauses++;
                    LockSupport.parkNanos(Duration.ofMillis(2).toNanos());
                }
            }
            return !rest.hasRemaining();
        } catch (IOException _) {
            return false;
        }
    }

    private void disconnect() throws IOException {
        for (Closeable channel : hostile) {
            channel.close();
        }
        hostile.clear();
    }
}
