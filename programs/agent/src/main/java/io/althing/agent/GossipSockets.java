package io.althing.agent;

import io.althing.gossip.message.Agent;
import io.althing.gossip.message.GossipCodec;
import io.althing.gossip.message.GossipMessage;
import io.althing.gossip.message.MalformedPacketException;
import io.althing.gossip.packet.GossipKeys;
import io.althing.gossip.packet.PacketCipher;
import io.althing.gossip.packet.PacketError;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// The network of the gossip protocol. It sends encrypted packets over UDP, and exchanges the
/// tables of known agents over TCP, both on the same port.
final class GossipSockets implements GossipLoop.Network, AutoCloseable {
    private static final System.Logger LOG = System.getLogger(GossipSockets.class.getName());
    private static final int PACKET_BYTES_MAX = 65_535;

    /// The number of agents in one packet of a table exchange. An agent takes at most half a
    /// kilobyte.
    private static final int PACKET_AGENTS_MAX = 100;

    private static final int TABLE_AGENTS_MAX = 200_000;
    private static final int TIMEOUT_MILLIS = 10_000;

    /// The deadline for a whole incoming table exchange, so that a peer that sends very slowly
    /// cannot hold a connection forever.
    private static final int EXCHANGE_SECONDS_MAX = 60;

    /// The limit for concurrent incoming table exchanges. Further connections are closed at once.
    private static final int EXCHANGES_MAX = 32;

    private final DatagramSocket udp;
    private final ServerSocket tcp;
    private final Semaphore exchanges = new Semaphore(EXCHANGES_MAX);
    private final PacketCipher cipher;
    private final ListenerThreads listeners = new ListenerThreads();
    private volatile @Nullable GossipLoop loop;

    GossipSockets(InetSocketAddress address, GossipKeys keys) throws IOException {
        byte[] session = new byte[PacketCipher.SESSION_BYTES];
        new SecureRandom().nextBytes(session);
        this.cipher = new PacketCipher(keys, session);
        this.udp = new DatagramSocket(address);
        this.tcp = new ServerSocket(address.getPort(), EXCHANGES_MAX, address.getAddress());
    }

    void start(GossipLoop started) {
        loop = started;
        listeners.start("gossip-udp", () -> receive(started));
        listeners.start("gossip-tcp", () -> accept(started));
    }

    private static long nowMicros() {
        return TimeUnit.MILLISECONDS.toMicros(System.currentTimeMillis());
    }

    private byte[] seal(byte[] messages) {
        synchronized (cipher) {
            return cipher.seal(messages, nowMicros());
        }
    }

    private byte @Nullable [] open(byte[] packet) {
        synchronized (cipher) {
            return cipher.open(packet, nowMicros());
        }
    }

    void replaceKeys(GossipKeys keys) {
        synchronized (cipher) {
            cipher.replaceKeys(keys);
        }
    }

    long dropped(PacketError error) {
        synchronized (cipher) {
            return cipher.count(error);
        }
    }

    private void countMalformed() {
        synchronized (cipher) {
            cipher.countMalformed();
        }
    }

    @Override
    public void send(String to, List<GossipMessage> messages) {
        byte[] packet = seal(GossipCodec.encode(messages));
        try {
            udp.send(new DatagramPacket(packet, packet.length, AgentOptions.address(to)));
        } catch (IOException | IllegalArgumentException e) {
            // Treat this like a lost packet, which the protocol tolerates.
            LOG.log(System.Logger.Level.DEBUG, "event=packet_not_sent to={0} reason=\"{1}\"", to, e.toString());
        }
    }

    private void receive(GossipLoop receiver) {
        var datagram = new DatagramPacket(new byte[PACKET_BYTES_MAX], PACKET_BYTES_MAX);
        while (!udp.isClosed()) {
            try {
                udp.receive(datagram);
                byte[] messages = open(Arrays.copyOf(datagram.getData(), datagram.getLength()));
                if (messages != null) {
                    String from = AgentOptions.text((InetSocketAddress) datagram.getSocketAddress());
                    receiver.receive(from, GossipCodec.decode(messages));
                }
            } catch (MalformedPacketException _) {
                countMalformed();
            } catch (IOException e) {
                if (!udp.isClosed()) {
                    LOG.log(System.Logger.Level.WARNING, "event=gossip_receive_failed reason=\"{0}\"", e.toString());
                }
            }
        }
    }

    @Override
    public void exchange(String to) {
        GossipLoop receiver = loop;
        if (receiver != null) {
            Thread.ofVirtual().start(() -> exchange(to, receiver));
        }
    }

    private void exchange(String to, GossipLoop receiver) {
        try {
            join(to, receiver);
        } catch (IOException | IllegalArgumentException e) {
            LOG.log(System.Logger.Level.INFO, "event=agent_not_reached address={0} reason=\"{1}\"", to, e.getMessage());
        }
    }

    /// Exchanges the table of known agents with another agent, and blocks until the exchange is
    /// complete.
    ///
    /// @throws IllegalArgumentException if the address is invalid
    void join(String to, GossipLoop receiver) throws IOException {
        try (var socket = new Socket()) {
            socket.connect(AgentOptions.address(to), TIMEOUT_MILLIS);
            socket.setSoTimeout(TIMEOUT_MILLIS);
            write(socket, receiver.agents());
            receiver.receiveTable(read(socket));
        }
    }

    private void accept(GossipLoop receiver) {
        while (!tcp.isClosed()) {
            try {
                Socket socket = tcp.accept();
                if (exchanges.tryAcquire()) {
                    Thread.ofVirtual().start(() -> respond(socket, receiver));
                } else {
                    socket.close();
                }
            } catch (IOException e) {
                if (!tcp.isClosed()) {
                    LOG.log(System.Logger.Level.WARNING, "event=gossip_accept_failed reason=\"{0}\"", e.toString());
                }
            }
        }
    }

    private void respond(Socket accepted, GossipLoop receiver) {
        try (Socket socket = accepted) {
            CompletableFuture.delayedExecutor(EXCHANGE_SECONDS_MAX, TimeUnit.SECONDS)
                    .execute(() -> close(socket));
            socket.setSoTimeout(TIMEOUT_MILLIS);
            List<Agent> table = read(socket);
            write(socket, receiver.agents());
            receiver.receiveTable(table);
        } catch (IOException e) {
            LOG.log(System.Logger.Level.DEBUG, "event=exchange_failed reason=\"{0}\"", e.getMessage());
        } finally {
            exchanges.release();
        }
    }

    private static void close(Socket socket) {
        try {
            socket.close();
        } catch (IOException e) {
            LOG.log(System.Logger.Level.DEBUG, "event=exchange_not_closed reason=\"{0}\"", e.getMessage());
        }
    }

    /// Writes a table of agents as a series of encrypted packets. Each packet is preceded by its
    /// length, and a packet without agents marks the end. So the receiver never buffers more than
    /// one unauthenticated packet.
    private void write(Socket socket, Collection<Agent> agents) throws IOException {
        var out = new DataOutputStream(new BufferedOutputStream(socket.getOutputStream()));
        List<Agent> some = new ArrayList<>(PACKET_AGENTS_MAX);
        for (Agent agent : agents) {
            some.add(agent);
            if (some.size() == PACKET_AGENTS_MAX) {
                writePacket(out, some);
                some.clear();
            }
        }
        if (!some.isEmpty()) {
            writePacket(out, some);
        }
        writePacket(out, List.of());
        out.flush();
    }

    private void writePacket(DataOutputStream out, List<Agent> agents) throws IOException {
        byte[] packet = seal(GossipCodec.encodeTable(agents));
        out.writeShort(packet.length);
        out.write(packet);
    }

    private List<Agent> read(Socket socket) throws IOException {
        var in = new DataInputStream(socket.getInputStream());
        List<Agent> table = new ArrayList<>();
        while (table.size() <= TABLE_AGENTS_MAX) {
            List<Agent> some = readPacket(in);
            if (some.isEmpty()) {
                return table;
            }
            table.addAll(some);
        }
        throw new IOException("the other agent knows more than " + TABLE_AGENTS_MAX + " agents");
    }

    private List<Agent> readPacket(DataInputStream in) throws IOException {
        byte[] agents = open(in.readNBytes(in.readUnsignedShort()));
        if (agents == null) {
            throw new IOException("the other agent has another key, or a clock that differs by minutes:"
                    + " compare --key-file and the clocks of both machines");
        }
        try {
            return GossipCodec.decodeTable(agents);
        } catch (MalformedPacketException e) {
            countMalformed();
            throw new IOException("the other agent sent a malformed table", e);
        }
    }

    @Override
    public void close() throws IOException {
        udp.close();
        tcp.close();
        listeners.awaitEnd();
    }
}
