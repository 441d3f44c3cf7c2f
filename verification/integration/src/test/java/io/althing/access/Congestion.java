package io.althing.access;

import io.althing.testkit.process.Polling;
import io.althing.testkit.redis.RespClient;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.function.Supplier;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Flags;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Type;

/// Keeps work of `shop` waiting in a member until it is closed: open requests, ports that never
/// respond, and blocked threads, which stand for a slow disk or a busy processor.
final class Congestion implements Closeable {
    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();
    private static final int CALLS_PER_CONNECTION = 2_000;
    private static final int LOGINS_PER_ADDRESS = 256;
    private static final long QUERIES_PERIOD_NANOS = 100_000_000;

    private final SecuredCluster cluster;
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final Deque<Closeable> resources = new ConcurrentLinkedDeque<>();
    private final List<CompletableFuture<Boolean>> holds = new ArrayList<>();
    private final List<Queue<Wire.Reply>> replies = new ArrayList<>();

    Congestion(SecuredCluster cluster) {
        this.cluster = cluster;
    }

    /// Starts a name server that responds to all queries except those for the names of `shop`.
    static DatagramSocket startRecursor() throws IOException {
        var socket = new DatagramSocket(0, LOOPBACK);
        socket.setReceiveBufferSize(1 << 20);
        Thread.ofPlatform().daemon().start(() -> {
            try {
                while (true) {
                    var packet = new DatagramPacket(new byte[512], 512);
                    socket.receive(packet);
                    var message = new Message(packet.getData());
                    if (!message.getQuestion().getName().toString().startsWith("shop")) {
                        message.getHeader().setFlag(Flags.QR);
                        packet.setData(message.toWire());
                        socket.send(packet);
                    }
                }
            } catch (IOException _) {
                // The socket was closed.
            }
        });
        return socket;
    }

    /// Returns a new address at which connections get no response.
    String hangingAddress() {
        try {
            var socket = new ServerSocket(0, 2_000, LOOPBACK);
            resources.add(socket);
            return "127.0.0.1:" + socket.getLocalPort();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Blocks all threads of these executors.
    void hold(List<Object> executors) {
        var released = new CompletableFuture<Boolean>();
        holds.add(released);
        for (Object executor : executors.stream().distinct().toList()) {
            int count = executor instanceof ThreadPoolExecutor pool ? pool.getCorePoolSize() : 1;
            var running = new CountDownLatch(count);
            for (int i = 0; i < count; i++) {
                ((Executor) executor).execute(() -> {
                    running.countDown();
                    released.join();
                });
            }
            Polling.await("the threads are blocked", () -> running.getCount() == 0);
        }
    }

    void releaseOldestHold() {
        holds.removeFirst().complete(true);
    }

    /// Sends requests on new connections, and does not wait for their responses.
    void flood(int count, String protocol, Supplier<String> requests) throws Exception {
        switch (protocol) {
            case "dns" -> repeatQueries(count, requests.get());
            case "login" -> logIn(count, requests.get());
            default -> {
                for (int left = count; left > 0; left -= CALLS_PER_CONNECTION) {
                    open(Math.min(left, CALLS_PER_CONNECTION), protocol, requests);
                }
            }
        }
    }

    private void open(int count, String protocol, Supplier<String> requests) throws Exception {
        var wires = new Wires(cluster);
        resources.add(wires::close);
        for (int i = 0; i < count; i++) {
            String request = requests.get();
            Wire wire = wires.of(protocol, request);
            if (wire instanceof GrpcWire grpc) {
                replies.add(grpc.open(request, Client.SHOP_ADMIN).replies());
            } else {
                var own = new ConcurrentLinkedDeque<Wire.Reply>();
                replies.add(own);
                start(() -> {
                    try {
                        return own.add(wire.send(request, Client.SHOP_ADMIN));
                    } catch (IOException e) {
                        return own.add(new Wire.Reply(false, e.toString()));
                    }
                });
            }
        }
    }

    /// Returns the different errors that the floods have got so far.
    List<String> errors() {
        return replies.stream()
                .flatMap(Queue::stream)
                .filter(reply -> !reply.isOk())
                .map(Wire.Reply::text)
                .distinct()
                .toList();
    }

    /// Clients that have not logged in are known by their addresses, so `shop` has its own machines.
    private static InetAddress machineOfShop(int number) {
        return InetAddress.ofLiteral("127.0.1." + (1 + number));
    }

    private void logIn(int count, String user) throws IOException {
        for (int i = 0; i < count; i++) {
            var client = new RespClient(
                    new Socket(LOOPBACK, cluster.port("redis"), machineOfShop(i / LOGINS_PER_ADDRESS), 0));
            resources.add(client::close);
            client.send(RespClient.encode(List.of("AUTH", user + i, "wrong")));
        }
    }

    /// Queries are repeated, because they can be lost and soon time out.
    private void repeatQueries(int count, String name) throws IOException {
        var socket = new DatagramSocket(0, machineOfShop(0));
        resources.add(socket);
        byte[] query = Message.newQuery(org.xbill.DNS.Record.newRecord(Name.fromString(name), Type.A, DClass.IN))
                .toWire();
        start(() -> {
            while (true) {
                for (int i = 0; i < count; i++) {
                    socket.send(new DatagramPacket(query, query.length, LOOPBACK, cluster.dnsPort));
                }
                Polling.pauseUntil(System.nanoTime() + QUERIES_PERIOD_NANOS);
            }
        });
    }

    private void start(Callable<?> sender) {
        // Most senders fail when their socket is closed.
        var _ = threads.submit(sender);
    }

    @Override
    public void close() throws IOException {
        holds.forEach(each -> each.complete(true));
        while (resources.poll() instanceof Closeable each) {
            each.close();
        }
        threads.shutdownNow();
    }
}
