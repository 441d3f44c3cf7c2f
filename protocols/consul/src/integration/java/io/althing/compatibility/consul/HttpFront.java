package io.althing.compatibility.consul;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;

/// Forwards connections to a member, and responds itself to one request: Consul's test library
/// starts no test before the agent has certificates for a service mesh, which members do not have.
final class HttpFront implements AutoCloseable {
    private static final String ROOTS_REQUEST = "GET /v1/agent/connect/ca/roots";
    private static final String ROOTS = "{\"ActiveRootID\":\"none\",\"Roots\":[{}]}";

    private final ServerSocket listener;
    private final int memberPort;
    private final boolean hasMesh;

    /// @param hasMesh whether the test expects certificates
    HttpFront(int port, int memberPort, boolean hasMesh) throws IOException {
        this.listener = new ServerSocket(port, 1024, InetAddress.getLoopbackAddress());
        this.memberPort = memberPort;
        this.hasMesh = hasMesh;
        Thread.startVirtualThread(this::accept);
    }

    private void accept() {
        while (!listener.isClosed()) {
            try {
                Socket client = listener.accept();
                Thread.startVirtualThread(() -> serve(client));
            } catch (IOException _) {
                // The front is closed.
            }
        }
    }

    private void serve(Socket client) {
        try (client) {
            byte[] start = client.getInputStream().readNBytes(ROOTS_REQUEST.length());
            if (hasMesh && new String(start, StandardCharsets.US_ASCII).equals(ROOTS_REQUEST)) {
                respond(client);
            } else {
                forward(client, start);
            }
        } catch (IOException _) {
            // One of the two has closed the connection.
        }
    }

    /// The client sends no other request on this connection.
    private static void respond(Socket client) throws IOException {
        String head = "HTTP/1.1 200 OK\r\nConnection: close\r\nContent-Length: " + ROOTS.length() + "\r\n\r\n";
        client.getOutputStream().write((head + ROOTS).getBytes(StandardCharsets.US_ASCII));
        client.shutdownOutput();
        client.getInputStream().transferTo(OutputStream.nullOutputStream());
    }

    private void forward(Socket client, byte[] start) throws IOException {
        try (Socket member = new Socket(InetAddress.getLoopbackAddress(), memberPort)) {
            member.setTcpNoDelay(true);
            client.setTcpNoDelay(true);
            member.getOutputStream().write(start);
            Thread.startVirtualThread(() -> copy(member, client));
            copy(client, member);
        }
    }

    /// Closes both when one of them ends.
    private static void copy(Socket from, Socket to) {
        try (from;
                to) {
            InputStream in = from.getInputStream();
            in.transferTo(to.getOutputStream());
        } catch (IOException _) {
            // One of the two has closed the connection.
        }
    }

    @Override
    public void close() throws IOException {
        listener.close();
    }
}
