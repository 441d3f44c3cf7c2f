package io.althing.testkit;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// A TCP proxy between a client and a cluster. It forwards connections to one member, and a test
/// can switch it to another member or cut the connections.
public final class Relay implements AutoCloseable {
    private static final int BACKLOG = 50;
    private static final int BUFFER_BYTES = 16 << 10;

    /// The listening port. It comes from [FreePorts], because the operating system could reuse an
    /// ephemeral port for another connection while the relay is cut.
    private final int port = FreePorts.take(1).getFirst();

    private final Set<Socket> open = ConcurrentHashMap.newKeySet();
    private volatile URI target;
    private volatile Runnable beforeResponses = () -> {};
    private Listener listener;

    private record Listener(ServerSocket socket, Thread thread) {}

    public Relay(URI target) throws IOException {
        this.target = target;
        this.listener = listen();
    }

    private Listener listen() throws IOException {
        ServerSocket socket = new ServerSocket(port, BACKLOG, InetAddress.getLoopbackAddress());
        return new Listener(socket, Thread.ofVirtual().start(() -> accept(socket)));
    }

    public String endpoint() {
        return "http://127.0.0.1:" + port;
    }

    /// Closes the existing connections, and forwards new connections to `other`. If nothing listens
    /// there, new connections are closed at once.
    public void moveTo(URI other) {
        target = other;
        open.forEach(Relay::close);
    }

    /// Closes the existing connections, and refuses new ones until [#restore].
    public void cut() throws IOException {
        listener.socket.close();
        try {
            // Wait for the accepting thread, which may be adding a connection.
            listener.thread.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while the relay was cut");
        } finally {
            open.forEach(Relay::close);
        }
    }

    /// Runs an action each time before bytes of the member are passed to a client. If the action
    /// calls [#moveTo], the client never gets these bytes.
    public void beforeResponses(Runnable action) {
        beforeResponses = action;
    }

    /// Accepts connections again after [#cut].
    public void restore() throws IOException {
        listener = listen();
    }

    private void accept(ServerSocket socket) {
        try {
            while (true) {
                connect(socket.accept());
            }
        } catch (IOException e) {
            // The relay was cut or closed.
        }
    }

    private void connect(Socket client) {
        try {
            Socket member = new Socket(target.getHost(), target.getPort());
            open.add(client);
            open.add(member);
            Thread.ofVirtual().start(() -> pass(client, member, () -> {}));
            Thread.ofVirtual().start(() -> pass(member, client, () -> beforeResponses.run()));
        } catch (IOException e) {
            close(client);
        }
    }

    private void pass(Socket from, Socket to, Runnable beforeWrite) {
        try {
            to.setTcpNoDelay(true);
            byte[] buffer = new byte[BUFFER_BYTES];
            var in = from.getInputStream();
            for (int length = in.read(buffer); length >= 0; length = in.read(buffer)) {
                beforeWrite.run();
                to.getOutputStream().write(buffer, 0, length);
            }
        } catch (IOException e) {
            // One side is closed; close the other, too.
        } finally {
            close(from);
            close(to);
        }
    }

    private static void close(Socket socket) {
        try {
            socket.close();
        } catch (IOException e) {
            // Nothing more to do for this socket.
        }
    }

    @Override
    public void close() throws IOException {
        cut();
    }
}
