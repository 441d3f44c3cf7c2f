package io.althing.chaos.cluster;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/// Forwards the connections from one site to the members of the other, with a delay. Thread-safe.
public final class SiteLink implements AutoCloseable {

    private final NetworkConditions delayed;
    private final ProxyRoute route = new ProxyRoute();
    private final List<ServerSocket> listeners = new ArrayList<>();

    /// Starts the link, with a delay in each direction.
    public SiteLink(List<URI> members, Duration delay) throws IOException {
        this.delayed = NetworkConditions.delayed(delay.toNanos(), 0);
        route.setConditions(delayed);
        for (URI member : members) {
            var listener = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
            listeners.add(listener);
            Thread.ofPlatform().daemon().start(() -> accept(listener, member.getPort()));
        }
    }

    /// Returns the value for `--standby-of`.
    public String urls() {
        return listeners.stream()
                .map(each -> "http://127.0.0.1:" + each.getLocalPort())
                .collect(Collectors.joining(","));
    }

    /// Breaks all connections and refuses new ones, or ends that.
    public void cut(boolean isCut) {
        route.setConditions(isCut ? NetworkConditions.REFUSED : delayed);
    }

    private void accept(ServerSocket listener, int port) {
        while (!listener.isClosed()) {
            List<Socket> ends = new ArrayList<>();
            Runnable hangUp = () -> ends.forEach(SiteLink::drop);
            try {
                ends.add(listener.accept());
                ends.add(new Socket(InetAddress.getLoopbackAddress(), port));
                for (int i = 0; i < 2; i++) {
                    ends.get(i).setTcpNoDelay(true);
                    new ProxyStream(
                                    route,
                                    ends.get(i).getInputStream(),
                                    ends.get(1 - i).getOutputStream(),
                                    hangUp,
                                    0)
                            .start();
                }
            } catch (IOException _) {
                hangUp.run();
            }
        }
    }

    static void drop(Socket socket) {
        try {
            socket.close();
        } catch (IOException _) {
            // Nothing more can be done with it.
        }
    }

    @Override
    public void close() throws IOException {
        for (ServerSocket listener : listeners) {
            listener.close();
        }
        cut(true);
    }
}
