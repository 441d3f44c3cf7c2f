package io.althing.agent.node.session;

import io.althing.agent.node.pod.PodWorker;
import io.althing.store.data.Limit;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/// The connections of one session to the ports of a pod. Plain processes can be reached only at
/// their declared ports, because all other ports belong to other programs of the node. Thread-safe.
final class ForwardedPorts {
    @Limit(
            of = "connections in one session of port-forward",
            per = Limit.Per.CONNECTION,
            beyond = "the client gets an error")
    static final int CONNECTIONS_MAX = 128;

    static final int CONNECT_MILLIS = 2_000;

    private final PodWorker pod;
    private final Map<Integer, Socket> open = new ConcurrentHashMap<>();
    private volatile boolean isClosed;

    ForwardedPorts(PodWorker pod) {
        this.pod = pod;
    }

    /// Opens a connection under a number that the caller chooses, and returns its input.
    ///
    /// @throws IOException if that fails; the message is sent to the client
    InputStream connect(int id, int containerPort) throws IOException {
        InetSocketAddress address = pod.addressOf(containerPort);
        if (open.size() >= CONNECTIONS_MAX || open.containsKey(id)) {
            throw new IOException(
                    "a session can have " + CONNECTIONS_MAX + " connections: close some, or start another session");
        }
        // A program that is meant only for port-forward often listens only on loopback.
        for (InetAddress host : List.of(address.getAddress(), InetAddress.getLoopbackAddress())) {
            Socket socket = pod.newSocket();
            open.put(id, socket);
            try {
                if (!isClosed) {
                    socket.connect(new InetSocketAddress(host, address.getPort()), CONNECT_MILLIS);
                    socket.setTcpNoDelay(true);
                    return socket.getInputStream();
                }
            } catch (IOException _) {
                // Try the next address.
            }
            close(id);
        }
        throw new IOException("connection refused at the port " + containerPort
                + (address.getPort() == containerPort ? "" : ": the program must listen on $PORT_" + containerPort));
    }

    /// Writes to a connection, if it is still open.
    void write(int id, byte[] bytes, int from, boolean isLast) {
        try {
            if (open.get(id) instanceof Socket socket) {
                socket.getOutputStream().write(bytes, from, bytes.length - from);
                if (isLast) {
                    socket.shutdownOutput();
                }
            }
        } catch (IOException _) {
            // The program reads no more. What it has sent must still reach the client.
        }
    }

    void close(int id) {
        try {
            if (open.remove(id) instanceof Socket socket) {
                socket.close();
            }
        } catch (IOException _) {
            // Nothing more can be done with this socket.
        }
    }

    void closeAll() {
        isClosed = true;
        open.keySet().forEach(this::close);
    }
}
