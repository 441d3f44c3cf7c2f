package io.althing.fuzz.ports;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.fuzz.Campaign;
import io.althing.fuzz.ports.FuzzedMember.Port;
import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.locks.LockSupport;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Sends damaged requests to every port of a running member,
/// beside clients that do not read or do not
/// finish. The member must log no exception, stay within its
/// memory, and serve a well-behaved client.
class PortsFuzzTest {
    /// What valid requests store would fill the small heap in the end.
    private static final int SEEDS_FOR_A_MEMBER = 40;

    private static final int REQUESTS_FOR_A_PORT = 60;
    private static final int RESPONSE_MILLIS = 25;
    private static final String HELD = "althing_budget_held_bytes{budget=\"%s\"}";

    private final List<Closeable> hostile = Collections.synchronizedList(new ArrayList<>());
    private FuzzedMember member;
    private Requests requests;

    @Test
    void noBytesAtAnyPortHarmAMember(@TempDir Path root) throws Exception {
        var seeds = Campaign.seeds(4).iterator();
        for (int members = 0; seeds.hasNext(); members++) {
            try (var started = new FuzzedMember(root.resolve("member-" + members))) {
                member = started;
                requests = new Requests(member.call("/metrics", null));
                assertThat(member.ports()).extracting(Port::name).containsAll(requests.ports());
                for (int i = 0; i < SEEDS_FOR_A_MEMBER && seeds.hasNext(); i++) {
                    tryAndExplain(seeds.next());
                }
            }
        }
    }

    private void tryAndExplain(long seed) throws Exception {
        try {
            trySeed(seed);
        } catch (Exception | AssertionError e) {
            throw new AssertionError(
                    "seed " + seed + " failed: " + e + "\n" + String.join("\n", member.failuresInLog()), e);
        } finally {
            disconnect();
        }
    }

    private void trySeed(long seed) throws Exception {
        var random = new SplittableRandom(seed);
        member.requireLogin(seed % 3 == 0);
        switch (Math.floorMod(seed, 4)) {
            case 0 -> neverRead(random);
            case 1 -> neverFinish(random);
            case 2 -> neverEndCalls();
            default -> neverCompleteLongRequests();
        }
        sendDamagedRequests(random);
        String value = Base64.getEncoder().encodeToString(Wire.bytes(seed));
        member.call("/v3/kv/put", "{\"key\":\"d2VsbA==\",\"value\":\"" + value + "\"}");
        assertThat(member.call("/v3/kv/range", "{\"key\":\"d2VsbA==\"}")).contains(value);
        assertThat(member.metric(HELD.formatted("connections")))
                .isLessThanOrEqualTo(member.metric("althing_budget_max_bytes{budget=\"connections\"}"));
        disconnect();
        for (String budget : List.of("connections", "inbound", "answers")) {
            member.await("the memory of " + budget + " is free", () -> member.metric(HELD.formatted(budget)) == 0);
        }
        assertThat(member.failuresInLog().size()).as("failures in the log").isZero();
    }

    private void sendDamagedRequests(SplittableRandom seeded) throws Exception {
        List<Callable<Object>> clients = new ArrayList<>();
        for (Port port : member.ports()) {
            SplittableRandom random = seeded.split();
            clients.add(() -> {
                for (int i = 0; i < REQUESTS_FOR_A_PORT; i++) {
                    Requests.Request request = requests.forPort(random, port.name());
                    exchange(
                            port,
                            random.nextInt(4) == 0
                                    ? Mutations.of(random, request.build(random, UnaryOperator.identity()))
                                    : request.build(random, part -> Mutations.of(random, part)));
                }

                return port;
            });
        }
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (Future<Object> client : threads.invokeAll(clients)) {
                client.get();
            }
        }
    }

    /// Only the connection must succeed: the member may close it at any time, or wait for more.
    private void exchange(Port port, byte[] request) throws IOException {
        if (port.isUdp()) {
            try (var socket = new DatagramSocket()) {
                socket.send(new DatagramPacket(request, Math.min(request.length, 8_000), port.address()));
            }
            return;
        }
        var socket = new Socket(port.address().getAddress(), port.address().getPort());
        // It stays open: a busy member drops the request of a client that has left.
        hostile.add(socket);
        socket.setSoTimeout(RESPONSE_MILLIS);
        try {
            socket.getOutputStream().write(request, 0, Math.min(request.length, 1 << 20));
            socket.getInputStream().readNBytes(1 << 20);
        } catch (IOException _) {
            // No more responses.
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
            byte[] request = requests.forPort(random, port.name()).build(random, UnaryOperator.identity());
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
                byte[] request = requests.forPort(random, port.name()).build(random, UnaryOperator.identity());
                connect(port, Arrays.copyOf(request, random.nextInt(request.length)));
            }
        }
    }

    /// Each of these requests has 4 KB, and 100 KB when it is parsed.
    /// Others get no window for their responses.
    private void neverEndCalls() throws IOException, InterruptedException {
        member.call("/v3/kv/put", "{\"key\":\"Ymln\",\"value\":\"" + "A".repeat(400_000) + "\"}");
        var unfinished = new ByteArrayOutputStream();
        var unread = new ByteArrayOutputStream();
        for (int stream = 1; stream < 400; stream += 2) {
            byte[] empties = Wire.bytes("\n\0".repeat(2_000));
            unfinished.writeBytes(
                    Wire.bytes(Wire.call(stream, "etcdserverpb.KV/Txn"), Wire.message(stream, empties, false)));
            unread.writeBytes(Wire.bytes(
                    Wire.call(stream, "etcdserverpb.KV/Range"), Wire.message(stream, Wire.field(1, "big"), true)));
        }
        for (int i = 0; i < 12; i++) {
            connect(member.ports().getFirst(), Wire.bytes(Wire.http2(0), unfinished.toByteArray()));
        }
        connect(member.ports().getFirst(), Wire.bytes(Wire.http2(0), unread.toByteArray()));
    }

    /// Together they are larger than the member's memory.
    private void neverCompleteLongRequests() throws IOException {
        for (byte[] beginning : Requests.longBeginnings()) {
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
