package io.althing.agent;

import io.althing.protocol.dns.answer.DnsResponder;
import io.althing.protocol.dns.answer.Recursors;
import io.althing.protocol.dns.answer.SourceLimits;
import io.althing.store.share.FairSlots;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.BindException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Arrays;
import java.util.concurrent.Semaphore;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Answers DNS queries over UDP and TCP. Each UDP query and each TCP connection has its own thread,
/// because the first query for a name blocks until a member responds.
public final class DnsSockets implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(DnsSockets.class.getName());
    private static final int QUERY_BYTES_MAX = 4_096;
    private static final int BIND_ATTEMPTS_MAX = 20;
    private static final int IDLE_MILLIS = 10_000;

    /// The limit for concurrent UDP queries, and separately for TCP connections. Further queries
    /// and connections are dropped. One client cannot take all connections.
    private static final int CONCURRENT_MAX = 1_000;

    private final DatagramSocket udp;
    private final ServerSocket tcp;
    private final Function<InetAddress, DnsResponder> responders;
    private final Supplier<Recursors> recursors;
    private final SourceLimits sourceLimits;
    private final ListenerThreads listeners = new ListenerThreads();
    private final Semaphore queries = new Semaphore(CONCURRENT_MAX);
    private final FairSlots connections = new FairSlots(CONCURRENT_MAX);

    DnsSockets(InetSocketAddress address, DnsResponder responder, Recursors recursors, SourceLimits sourceLimits)
            throws IOException {
        this(bind(address), _ -> responder, () -> recursors, sourceLimits);
    }

    /// Serves sockets that are bound already.
    ///
    /// @param responders returns the responder for the address of a client
    public DnsSockets(
            SocketPair sockets,
            Function<InetAddress, DnsResponder> responders,
            Supplier<Recursors> recursors,
            SourceLimits sourceLimits) {
        this.recursors = recursors;
        this.responders = responders;
        this.sourceLimits = sourceLimits;
        this.udp = sockets.udp;
        this.tcp = sockets.tcp;
        listeners.start("dns-udp", this::receive);
        listeners.start("dns-tcp", this::accept);
    }

    public record SocketPair(DatagramSocket udp, ServerSocket tcp) {}

    /// Binds both sockets to the same port. For port 0, the operating system chooses a port that is
    /// free for UDP. That port may be in use for TCP, and this method then tries another one.
    private static SocketPair bind(InetSocketAddress address) throws IOException {
        for (int attempt = 1; ; attempt++) {
            var datagrams = new DatagramSocket(address);
            try {
                return new SocketPair(datagrams, new ServerSocket(datagrams.getLocalPort(), 0, address.getAddress()));
            } catch (BindException e) {
                datagrams.close();
                if (address.getPort() != 0 || attempt == BIND_ATTEMPTS_MAX) {
                    throw e;
                }
            }
        }
    }

    int port() {
        return udp.getLocalPort();
    }

    /// Runs a task on a new virtual thread. Returns false, without running it, if the semaphore has
    /// no permit.
    private static boolean start(Semaphore running, Runnable task) {
        if (!running.tryAcquire()) {
            return false;
        }
        Thread.ofVirtual().start(() -> {
            try {
                task.run();
            } finally {
                running.release();
            }
        });
        return true;
    }

    private void receive() {
        var datagram = new DatagramPacket(new byte[QUERY_BYTES_MAX], QUERY_BYTES_MAX);
        while (!udp.isClosed()) {
            try {
                udp.receive(datagram);
                byte[] query = Arrays.copyOf(datagram.getData(), datagram.getLength());
                var client = (InetSocketAddress) datagram.getSocketAddress();
                boolean isAdmitted = sourceLimits.admit(datagram.getAddress(), System.nanoTime());
                start(queries, () -> respond(query, client, isAdmitted));
            } catch (IOException e) {
                log(udp.isClosed(), e);
            }
        }
    }

    private static void log(boolean isClosed, IOException e) {
        if (!isClosed) {
            LOG.log(System.Logger.Level.WARNING, "event=dns_receive_failed reason=\"{0}\"", e.toString());
        }
    }

    /// Answers one UDP query.
    ///
    /// @param isAdmitted whether the client's network is within its rate limit; if not, the client
    ///     is only told to retry over TCP
    private void respond(byte[] query, InetSocketAddress client, boolean isAdmitted) {
        byte[] response = isAdmitted
                ? response(query, client.getAddress(), true)
                : responders.apply(client.getAddress()).referToTcp(query);
        if (response != null) {
            sourceLimits.countResponse(client.getAddress(), response.length);
            try {
                udp.send(new DatagramPacket(response, response.length, client));
            } catch (IOException e) {
                LOG.log(System.Logger.Level.DEBUG, "event=dns_not_sent reason=\"{0}\"", e.toString());
            }
        }
    }

    private byte @Nullable [] response(byte[] query, InetAddress client, boolean isUdp) {
        byte[] own = responders.apply(client).respond(query, isUdp);
        Supplier<byte[]> completion = own == null ? null : recursors.get().completion(query, own, client, isUdp);
        return completion == null ? own : completion.get();
    }

    private void accept() {
        while (!tcp.isClosed()) {
            try {
                Socket socket = tcp.accept();
                String client = socket.getInetAddress().getHostAddress();
                if (!connections.tryAcquire(client)) {
                    socket.close();
                    continue;
                }
                Thread.startVirtualThread(() -> {
                    try {
                        respond(socket);
                    } finally {
                        connections.release(client);
                    }
                });
            } catch (IOException e) {
                log(tcp.isClosed(), e);
            }
        }
    }

    private void respond(Socket accepted) {
        try (Socket socket = accepted) {
            socket.setSoTimeout(IDLE_MILLIS);
            var in = new DataInputStream(socket.getInputStream());
            var out = new DataOutputStream(socket.getOutputStream());
            while (true) {
                byte[] query =
                        TransferDeadline.within(TransferDeadline.TIME_MAX, () -> in.readNBytes(in.readUnsignedShort()));
                byte[] response = response(query, socket.getInetAddress(), false);
                if (response == null) {
                    return;
                }
                byte[] framed = new byte[response.length + 2];
                framed[0] = (byte) (response.length >> 8);
                framed[1] = (byte) response.length;
                System.arraycopy(response, 0, framed, 2, response.length);
                TransferDeadline.within(TransferDeadline.TIME_MAX, () -> {
                    out.write(framed);
                    return framed;
                });
            }
        } catch (EOFException _) {
            // The client has no more queries.
        } catch (IOException e) {
            LOG.log(System.Logger.Level.DEBUG, "event=dns_connection_failed reason=\"{0}\"", e.toString());
        }
    }

    @Override
    public void close() throws IOException {
        udp.close();
        tcp.close();
        listeners.awaitEnd();
    }
}
