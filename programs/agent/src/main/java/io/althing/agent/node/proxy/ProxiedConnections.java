package io.althing.agent.node.proxy;

import io.althing.agent.node.api.Wakeups;
import io.althing.agent.node.runtime.NetworkRules;
import io.althing.agent.node.runtime.PodNetwork;
import io.althing.store.data.Limit;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Connects clients to backends, and copies the bytes in both directions. A connection stays open
/// until one side closes it, even if its backend is removed from the Service.
public final class ProxiedConnections {
    @Limit(
            of = "connections through the Services of one node",
            per = Limit.Per.CLUSTER,
            beyond = "the connection is closed",
            unshared = "teams share the machines of nodes and agents")
    private static final int CONNECTIONS_MAX = 4_096;

    private static final int CONNECT_MILLIS = 2_000;
    private static final int ATTEMPTS_MAX = 16;
    private static final int BUFFER_BYTES = 4 << 10;

    /// For this long after a failed connection attempt, a backend is tried only after all other
    /// backends.
    private static final Duration FAILURE_PENALTY = Duration.ofSeconds(5);

    private final Semaphore permits = new Semaphore(CONNECTIONS_MAX);
    private final Map<Socket, InetSocketAddress> open = new ConcurrentHashMap<>();
    private final Map<InetSocketAddress, Long> failedNanos = new ConcurrentHashMap<>();
    private final Wakeups wakeups;
    private final @Nullable PodNetwork pods;

    /// @param wakeups is signalled when a connection has ended
    ProxiedConnections(Wakeups wakeups, @Nullable PodNetwork pods) {
        this.pods = pods;
        this.wakeups = wakeups;
    }

    /// Serves a client connection in the background, or resets it if there are too many
    /// connections.
    ///
    /// @param namespace the namespace of the Service
    /// @param backends the backends, in the order in which they are tried
    void serve(Socket client, String namespace, List<InetSocketAddress> backends) {
        if (!permits.tryAcquire()) {
            reset(client);
            return;
        }
        Thread.startVirtualThread(() -> {
            try {
                NetworkRules rules = pods == null ? NetworkRules.NONE : pods.rules();
                connect(
                        client,
                        backends.stream()
                                .filter(each -> rules.allowsProxying(
                                        client.getInetAddress(),
                                        namespace,
                                        client.getLocalAddress(),
                                        each.getAddress()))
                                .toList());
            } finally {
                open.remove(client);
                permits.release();
                wakeups.signal();
            }
        });
    }

    private void connect(Socket client, List<InetSocketAddress> backends) {
        forgetOldFailures();
        var bySuspicion = backends.stream().collect(Collectors.partitioningBy(failedNanos::containsKey));
        for (InetSocketAddress address : Stream.of(false, true)
                .map(bySuspicion::get)
                .flatMap(List::stream)
                .limit(ATTEMPTS_MAX)
                .toList()) {
            open.put(client, address);
            try (Socket backend =
                    pods != null && pods.contains(address.getAddress().getHostAddress())
                            ? pods.newSocket()
                            : new Socket()) {
                backend.connect(address, CONNECT_MILLIS);
                Thread responses = Thread.startVirtualThread(() -> copy(backend, client));
                copy(client, backend);
                responses.join();
                close(client);
                return;
            } catch (IOException _) {
                // Nothing was sent yet, so it is safe to try the next backend.
                failedNanos.put(address, System.nanoTime());
            } catch (InterruptedException _) {
                break;
            }
        }
        reset(client);
    }

    /// Copies bytes until the first socket has no more, and then ends the output of the second.
    public static void copy(Socket from, Socket to) {
        try {
            to.setTcpNoDelay(true);
            to.setKeepAlive(true);
            InputStream in = from.getInputStream();
            byte[] buffer = new byte[BUFFER_BYTES];
            for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
                try {
                    to.getOutputStream().write(buffer, 0, count);
                } catch (IOException _) {
                    // Do not reset the connection. Data that the closing side has already sent, such as an error
                    // response, must still be copied.
                    return;
                }
            }
            to.shutdownOutput();
        } catch (IOException _) {
            reset(to);
        }
    }

    /// Closes a socket with a TCP reset, so that the peer sees a failure. A normal close would look
    /// like a complete response.
    private static void reset(Socket socket) {
        try {
            socket.setSoLinger(true, 0);
        } catch (IOException _) {
            // The socket is already closed.
        }
        close(socket);
    }

    public static void close(Closeable socket) {
        try {
            socket.close();
        } catch (IOException _) {
            // Ignore the failure, because nothing more can be done with this socket.
        }
    }

    /// Tries a backend only after all other backends, for the given time plus [#FAILURE_PENALTY].
    void avoid(InetSocketAddress backend, Duration time) {
        // The backends of a service without connections come and go too.
        forgetOldFailures();
        failedNanos.put(backend, System.nanoTime() + time.toNanos());
    }

    private void forgetOldFailures() {
        failedNanos.values().removeIf(nanos -> System.nanoTime() - nanos > FAILURE_PENALTY.toNanos());
    }

    Stream<InetSocketAddress> backendsInUse() {
        return open.values().stream();
    }

    void closeAll() {
        open.keySet().forEach(ProxiedConnections::reset);
    }

    /// Serves each connection on its own thread, until the listener is closed. A connection takes a
    /// permit, which `serve` must release. Without a free permit, the connection is closed.
    public static void accept(ServerSocket listener, Semaphore permits, Consumer<Socket> serve) {
        Thread.startVirtualThread(() -> {
            while (!listener.isClosed()) {
                try {
                    Socket client = listener.accept();
                    if (permits.tryAcquire()) {
                        Thread.startVirtualThread(() -> serve.accept(client));
                    } else {
                        client.close();
                    }
                } catch (IOException _) {
                    // The socket is closed, or the process has run out of file descriptors.
                    LockSupport.parkNanos(Duration.ofMillis(100).toNanos());
                }
            }
        });
    }
}
