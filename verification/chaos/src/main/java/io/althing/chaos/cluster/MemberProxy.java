package io.althing.chaos.cluster;

import io.althing.node.transport.HandshakeRequest;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/// A TCP proxy in front of one port of a member. It reads the connecting member's peer URL from
/// the hello message, to find out which link's network conditions apply.
final class MemberProxy implements AutoCloseable {
    private static final int HELLO_BYTES_MAX = 8 * 1024;
    private static final int DIAL_MILLIS = 2_000;

    /// The routes of a connection to the member, and back.
    record Routes(ProxyRoute there, ProxyRoute back) {}

    private final Function<String, Routes> routesOfUrl;
    private final int hiddenPort;
    private final ServerSocket serverSocket;
    private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();
    private volatile boolean isClosed;

    /// @param routesOfUrl gets the peer URL of the connecting member, or an empty text for a client
    MemberProxy(Function<String, Routes> routesOfUrl, int hiddenPort) throws IOException {
        this.routesOfUrl = routesOfUrl;
        this.hiddenPort = hiddenPort;
        this.serverSocket = new ServerSocket(0, 128, InetAddress.getLoopbackAddress());
    }

    String url() {
        return "http://127.0.0.1:" + serverSocket.getLocalPort();
    }

    @SuppressWarnings("ThreadPriorityCheck") // The yield only keeps a failing loop from using a whole core.
    void open() {
        Thread.ofVirtual().start(() -> {
            while (!isClosed) {
                try {
                    Socket dialled = serverSocket.accept();
                    Thread.ofVirtual().start(() -> accept(dialled));
                } catch (IOException e) {
                    // The socket is closed, or the process is out of file descriptors for a moment.
                    // Then the next connection may succeed.
                    Thread.yield();
                }
            }
        });
    }

    private void accept(Socket dialler) {
        keep(dialler);
        try {
            dialler.setTcpNoDelay(true);
            var received = new BufferedInputStream(dialler.getInputStream());
            received.mark(HELLO_BYTES_MAX);
            Routes routes = routesOfUrl.apply(readPeerUrl(received));
            received.reset();
            if (isRefused(routes.there) || isRefused(routes.back)) {
                drop(dialler);
                return;
            }
            Socket target = new Socket();
            keep(target);
            target.setTcpNoDelay(true);
            target.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), hiddenPort), DIAL_MILLIS);
            Runnable hangUp = () -> {
                drop(dialler);
                drop(target);
            };
            long seed = 31L * target.getLocalPort() + dialler.getPort();
            new ProxyStream(routes.there, received, target.getOutputStream(), hangUp, seed).start();
            new ProxyStream(routes.back, target.getInputStream(), dialler.getOutputStream(), hangUp, ~seed).start();
        } catch (IOException | IllegalArgumentException e) {
            // The member is down, or the hello is not valid: the connection is closed.
            drop(dialler);
        }
    }

    private static boolean isRefused(ProxyRoute route) {
        return route.conditions().delivery() == NetworkConditions.Delivery.REFUSED;
    }

    /// Reads the hello message, and returns its peer URL. The result is empty for another greeting.
    private static String readPeerUrl(InputStream in) throws IOException {
        byte[] bytes = new byte[HELLO_BYTES_MAX];
        int length = 0;
        while (length < bytes.length) {
            int more = in.read(bytes, length, bytes.length - length);
            if (more < 0) {
                throw new IOException("the connection ended within the hello");
            }
            length += more;
            ByteBuf seen = Unpooled.wrappedBuffer(bytes, 0, length);
            if (length >= Long.BYTES && !HandshakeRequest.isMagic(seen.getLong(0))) {
                break;
            }
            if (length >= Long.BYTES && HandshakeRequest.decode(seen) instanceof HandshakeRequest hello) {
                return hello.urls().isEmpty() ? "" : hello.urls().getFirst();
            }
        }
        return "";
    }

    private void keep(Socket socket) {
        sockets.add(socket);
        if (isClosed) {
            drop(socket);
        }
    }

    private void drop(Socket socket) {
        sockets.remove(socket);
        try {
            socket.close();
        } catch (IOException _) {
            // Nothing more can be done with it.
        }
    }

    @Override
    public void close() {
        isClosed = true;
        try {
            serverSocket.close();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot close the proxy of port " + hiddenPort, e);
        }
        sockets.forEach(this::drop);
    }
}
