package io.althing.chaos.cluster;

import io.althing.node.transport.HandshakeRequest;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Arrays;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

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
            byte[] hello = hello(dialler.getInputStream());
            int from = dialler(hello);
            NetworkConditions there = from < 0
                    ? NetworkConditions.NORMAL
                    : networkProxy.route(from, member).conditions();
            NetworkConditions back = from < 0
                    ? NetworkConditions.NORMAL
                    : networkProxy.route(member, from).conditions();
            if (isRefused(there) || isRefused(back)) {
                drop(dialler);
                return;
            }
            Socket target = new Socket();
            keep(target);
            target.setTcpNoDelay(true);
            target.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), hiddenPort), DIAL_MILLIS);
            connect(dialler, target, from, hello);
        } catch (IOException | IllegalArgumentException e) {
            // The member is down, or the hello is not valid: the connection is closed.
            drop(dialler);
        }
    }

    private static boolean isRefused(NetworkConditions networkConditions) {
        return networkConditions.delivery() == NetworkConditions.Delivery.REFUSED;
    }

    private void connect(Socket dialler, Socket target, int from, byte[] hello) throws IOException {
        Runnable hangUp = () -> {
            drop(dialler);
            drop(target);
        };
        ProxyRoute there = from < 0 ? new ProxyRoute() : networkProxy.route(from, member);
        ProxyRoute back = from < 0 ? new ProxyRoute() : networkProxy.route(member, from);
        long seed = 31L * target.getLocalPort() + dialler.getPort();
        ProxyStream in = new ProxyStream(
                there,
                new PrefixedInputStream(hello, dialler.getInputStream()),
                target.getOutputStream(),
                hangUp,
                seed);
        ProxyStream out = new ProxyStream(back, target.getInputStream(), dialler.getOutputStream(), hangUp, ~seed);
        in.start();
        out.start();
    }

    /// Reads and returns the first bytes of a connection, until they contain a whole hello message
    /// or turn out not to be one.
    private static byte[] hello(InputStream in) throws IOException {
        byte[] bytes = new byte[HELLO_BYTES_MAX];
        int length = 0;
        while (length < bytes.length) {
            int more = in.read(bytes, length, bytes.length - length);
            if (more < 0) {
                throw new IOException("the connection ended within the hello");
            }
            length += more;
            ByteBuf seen = Unpooled.wrappedBuffer(bytes, 0, length);
            boolean isAnotherGreeting = length >= Long.BYTES && !HandshakeRequest.isMagic(seen.getLong(0));
            if (isAnotherGreeting || decode(seen) != null) {
                break;
            }
        }
        return Arrays.copyOf(bytes, length);
    }

    private static @Nullable HandshakeRequest decode(ByteBuf seen) {
        return seen.readableBytes() < Long.BYTES ? null : HandshakeRequest.decode(seen);
    }

    private int dialler(byte[] hello) {
        ByteBuf seen = Unpooled.wrappedBuffer(hello);
        if (seen.readableBytes() < Long.BYTES || !HandshakeRequest.isMagic(seen.getLong(0))) {
            return -1;
        }
        HandshakeRequest read = decode(seen);
        return read == null || read.urls().isEmpty()
                ? -1
                : networkProxy.member(read.urls().getFirst());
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
