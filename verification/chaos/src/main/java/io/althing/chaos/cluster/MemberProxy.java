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

/// A TCP proxy in front of one member's peer port. It reads the connecting member's peer URL from
/// the hello message, to find out which link's network conditions apply.
final class MemberProxy implements AutoCloseable {
    private static final int HELLO_BYTES_MAX = 8 * 1024;
    private static final int DIAL_MILLIS = 2_000;

    private final NetworkProxy networkProxy;
    private final int member;
    private final int hiddenPort;
    private final ServerSocket serverSocket;
    private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();
    private volatile boolean isClosed;

    MemberProxy(NetworkProxy networkProxy, int member, int hiddenPort) throws IOException {
        this.networkProxy = networkProxy;
        this.member = member;
        this.hiddenPort = hiddenPort;
        this.serverSocket = new ServerSocket(0, 128, InetAddress.getLoopbackAddress());
    }

    int port() {
        return serverSocket.getLocalPort();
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
            int from = dialler(received);
            received.reset();
            ProxyRoute there = from < 0 ? new ProxyRoute() : networkProxy.route(from, member);
            ProxyRoute back = from < 0 ? new ProxyRoute() : networkProxy.route(member, from);
            if (isRefused(there) || isRefused(back)) {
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
            new ProxyStream(there, received, target.getOutputStream(), hangUp, seed).start();
            new ProxyStream(back, target.getInputStream(), dialler.getOutputStream(), hangUp, ~seed).start();
        } catch (IOException | IllegalArgumentException e) {
            // The member is down, or the hello is not valid: the connection is closed.
            drop(dialler);
        }
    }

    private static boolean isRefused(ProxyRoute route) {
        return route.conditions().delivery() == NetworkConditions.Delivery.REFUSED;
    }

    /// Reads the hello message, and returns the member that has sent it. Returns -1 for another greeting.
    private int dialler(InputStream in) throws IOException {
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
                return hello.urls().isEmpty()
                        ? -1
                        : networkProxy.member(hello.urls().getFirst());
            }
        }
        return -1;
    }

    private void keep(Socket socket) {
        sockets.add(socket);
        if (isClosed) {
            drop(socket);
        }
    }

    private void drop(Socket socket) {
        sockets.remove(socket);
        SiteLink.drop(socket);
    }

    @Override
    public void close() {
        isClosed = true;
        try {
            serverSocket.close();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot close the proxy of member " + member, e);
        }
        sockets.forEach(this::drop);
    }
}
