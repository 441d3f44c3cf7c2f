package io.althing.agent.node.proxy;

import io.althing.feature.kubernetes.object.Metadata;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.locks.LockSupport;

/// Accepts the connections at one address of a Service, and distributes them to the backends, by
/// round robin or by session affinity.
final class ServiceListener implements AutoCloseable {
    private static final int BACKLOG = 1024;
    private static final Duration FAILURE_PAUSE = Duration.ofMillis(100);

    private final ServerSocket socket;
    private final ProxiedConnections connections;
    private volatile ServiceRoute route;
    private int turn;

    ServiceListener(ServerSocket socket, InetSocketAddress address, ServiceRoute route, ProxiedConnections connections)
            throws IOException {
        this.socket = socket;
        this.route = route;
        this.connections = connections;
        try {
            socket.bind(address, BACKLOG);
        } catch (IOException e) {
            socket.close();
            throw e;
        }
    }

    void start() {
        Thread.startVirtualThread(() -> {
            while (!socket.isClosed()) {
                try {
                    Socket client = socket.accept();
                    if (route.allowsClient().test((InetSocketAddress) client.getRemoteSocketAddress())) {
                        connections.serve(
                                client, Metadata.namespace(route.service()), backendsFor(client.getInetAddress()));
                    } else {
                        client.close();
                    }
                } catch (IOException _) {
                    // The socket is closed, or the process has run out of file descriptors.
                    LockSupport.parkNanos(FAILURE_PAUSE.toNanos());
                }
            }
        });
    }

    ServiceRoute route() {
        return route;
    }

    void update(ServiceRoute current) {
        route = current;
    }

    /// Returns the backends in the order in which to try them for a client. With session affinity,
    /// the order depends only on the client's address. So all nodes choose the same backend for a
    /// client, as long as that backend is ready.
    private List<InetSocketAddress> backendsFor(InetAddress client) {
        ServiceRoute current = route;
        List<InetSocketAddress> backends = new ArrayList<>(current.backends());
        if (current.hasSessionAffinity()) {
            backends.sort(Comparator.comparingLong(
                    each -> new SplittableRandom((long) client.hashCode() << 32 ^ each.hashCode()).nextLong()));
        } else {
            Collections.rotate(backends, turn++);
        }
        return backends;
    }

    @Override
    public void close() {
        ProxiedConnections.close(socket);
    }
}
