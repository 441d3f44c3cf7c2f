package io.althing.agent.node.session;

import io.althing.agent.TransferDeadline;
import io.althing.agent.node.pod.PodWorker;
import io.althing.agent.node.proxy.ProxiedConnections;
import io.althing.feature.kubernetes.logs.SessionLink;
import io.althing.feature.kubernetes.logs.SessionRequest;
import io.althing.store.data.Limit;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// One session of `kubectl exec` or `port-forward`. It ends when the client, the pod or the command
/// ends, or when it has been idle for too long. Thread-safe.
public final class PodSession {
    @Limit(
            of = "time in which a session of exec or port-forward carries no data",
            per = Limit.Per.CONNECTION,
            beyond = "it is closed")
    private static final Duration IDLE_MAX = Duration.ofHours(4);

    /// The interval at which the connection is tested. A session that waits for a command to read
    /// its input would otherwise not notice that the member has left.
    private static final Duration TEST_INTERVAL = Duration.ofSeconds(2);

    private static final Duration CLOSE_TIME = Duration.ofMinutes(2);
    private static final int BUFFER_BYTES = 16 << 10;

    /// What a session does with the client's messages.
    interface Handler {
        void start(PodSession session) throws IOException;

        void receive(byte[] message) throws IOException;

        /// Ends all processes and connections. Another thread may still be in [#receive].
        void close();
    }

    private final SessionLink link;
    private final CountDownLatch ended = new CountDownLatch(1);
    private volatile long activeNanos = System.nanoTime();

    private PodSession(SessionLink link) {
        this.link = link;
    }

    /// A session that is accepted, and has not started anything yet.
    public interface Accepted extends Closeable {
        void run(SessionLink link, Socket socket) throws IOException, InterruptedException;

        @Override
        default void close() throws IOException {}
    }

    /// Checks a request.
    ///
    /// @throws IOException if the session is not possible; the message is sent to the client
    public static Accepted accept(SessionRequest request, PodWorker pod) throws IOException {
        if (List.of(SessionRequest.PROXY, SessionRequest.WEBHOOK).contains(request.subprotocol())) {
            return connect(pod, request.ports().getFirst());
        }
        Handler handler = !request.command().isEmpty()
                ? new CommandSession(request, pod.running(request.container()))
                : request.subprotocol().equals(SessionRequest.TUNNEL)
                        ? new TunnelSession(new ForwardedPorts(pod))
                        : new PortSession(request.ports(), new ForwardedPorts(pod));
        if (request.subprotocol().isEmpty()) {
            throw new IOException(
                    "exec and port-forward need a WebSocket, as kubectl uses since 1.31; plain SPDY is not served");
        }
        return (link, socket) -> new PodSession(link).run(handler, pod, socket);
    }

    private static Accepted connect(PodWorker pod, int containerPort) throws IOException {
        InetSocketAddress address = pod.addressOf(containerPort);
        Socket port = pod.newSocket();
        try {
            port.connect(address, ForwardedPorts.CONNECT_MILLIS);
        } catch (IOException e) {
            port.close();
            throw new IOException(
                    "dial tcp " + address.getHostString() + ":" + address.getPort() + ": " + e.getMessage(), e);
        }
        return new Accepted() {
            @Override
            public void run(SessionLink link, Socket member) throws IOException {
                Thread.startVirtualThread(() -> ProxiedConnections.copy(port, member));
                InputStream in = member.getInputStream();
                byte[] buffer = new byte[BUFFER_BYTES];
                for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
                    int length = count;
                    // While a pod does not read, the agent would not notice that the member has left.
                    TransferDeadline.within(TransferDeadline.TIME_MAX, () -> {
                        port.getOutputStream().write(buffer, 0, length);
                        return buffer;
                    });
                }
            }

            @Override
            public void close() throws IOException {
                port.close();
            }
        };
    }

    private void run(Handler handler, PodWorker pod, Socket socket) throws IOException, InterruptedException {
        Thread reader;
        try {
            handler.start(this);
            reader = Thread.ofPlatform().name("session").daemon().start(() -> read(handler));
            while (!ended.await(TEST_INTERVAL.toMillis(), TimeUnit.MILLISECONDS)
                    && !pod.hasEnded()
                    && System.nanoTime() - activeNanos < IDLE_MAX.toNanos()) {
                link.send(new byte[0]);
            }
        } finally {
            end();
            handler.close();
        }
        // Let the member close first. Closing a socket with unread data would discard the last messages.
        socket.shutdownOutput();
        reader.join(CLOSE_TIME);
    }

    private void read(Handler handler) {
        try {
            while (true) {
                byte[] message = link.receive();
                activeNanos = System.nanoTime();
                if (message.length > 0 && ended.getCount() > 0) {
                    handler.receive(message);
                }
            }
        } catch (IOException _) {
            // The member has closed the connection, or the client has broken the rules of its subprotocol.
        } finally {
            end();
        }
    }

    void end() {
        ended.countDown();
    }

    /// Sends a message to the client. A failure ends the session.
    void send(byte[] message) {
        activeNanos = System.nanoTime();
        try {
            link.send(message);
        } catch (IOException _) {
            end();
        }
    }

    void send(int channel, byte[] data) {
        send(ByteBuffer.allocate(1 + data.length).put((byte) channel).put(data).array());
    }

    /// Passes all that a stream delivers to a consumer, until the stream or the session ends.
    void copy(InputStream in, Consumer<byte[]> chunks) {
        byte[] buffer = new byte[BUFFER_BYTES];
        try {
            for (int count = in.read(buffer); count >= 0 && ended.getCount() > 0; count = in.read(buffer)) {
                chunks.accept(Arrays.copyOf(buffer, count));
            }
        } catch (IOException _) {
            // The process was killed, or the connection was closed.
        }
    }
}
