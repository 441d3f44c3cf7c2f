package io.althing.protocol.dns.answer;

import io.althing.platform.TargetNetworks;
import io.althing.store.data.Limit;
import io.althing.store.share.FairSlots;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.xbill.DNS.CNAMERecord;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Flags;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.Section;
import org.xbill.DNS.Type;

/// Forwards queries for names outside of the served domains to other resolvers, the recursors. Only
/// this machine and the configured networks may use it, because attackers abuse open resolvers to
/// flood others. Thread-safe.
public final class Recursors {
    public static final Recursors NONE = new Recursors(List.of(), TargetNetworks.NONE, _ -> true);

    @Limit(of = "queries that wait for a recursor", per = Limit.Per.CLUSTER, beyond = "SERVFAIL", shared = true)
    private static final int WAITING_MAX = 256;

    private static final int TIMEOUT_MILLIS = 2_000;
    private static final int PORT = 53;
    private static final int MESSAGE_BYTES_MAX = 65_535;

    private final List<InetSocketAddress> servers;
    private final TargetNetworks clients;
    private final Predicate<Name> isServed;
    private final FairSlots waiting = new FairSlots(WAITING_MAX);

    Recursors(List<InetSocketAddress> servers, TargetNetworks clients, Predicate<Name> isServed) {
        this.servers = servers;
        this.clients = clients;
        this.isServed = isServed;
    }

    /// Parses a list of recursor addresses.
    ///
    /// @param value a list such as `10.0.0.2,10.0.0.3:5353,[fd00::2]:53`, or an empty string for
    ///     none
    /// @throws IllegalArgumentException if an address is not valid. The message continues a
    ///     sentence that begins with the name of the setting
    public static List<InetSocketAddress> parse(String value) {
        List<InetSocketAddress> servers = new ArrayList<>();
        for (String text : value.isEmpty() ? new String[0] : value.split(",", -1)) {
            try {
                boolean hasPort = text.matches("(\\[.*]|[^:]*):\\d+");
                int end = hasPort ? text.lastIndexOf(':') : text.length();
                servers.add(new InetSocketAddress(
                        InetAddress.ofLiteral(text.substring(0, end)),
                        hasPort ? Integer.parseInt(text.substring(end + 1)) : PORT));
            } catch (IllegalArgumentException e) {
                throw new IllegalArgumentException(
                        "has \"" + text + "\" where an address such as 10.0.0.2 or 10.0.0.2:53 is expected", e);
            }
        }
        return servers;
    }

    /// Returns a task that produces the final response with the help of a recursor. The task may
    /// block for some seconds. Returns null if no recursor is needed, or if the client may not use
    /// recursors.
    ///
    /// @param own the response of the [DnsResponder] to this query
    public @Nullable Supplier<byte[]> completion(byte[] query, byte[] own, InetAddress client, boolean isUdp) {
        if (servers.isEmpty() || !client.isLoopbackAddress() && !clients.contains(client)) {
            return null;
        }
        Message asked;
        Message response;
        try {
            asked = new Message(query);
            response = new Message(own);
        } catch (IOException | RuntimeException _) {
            return null;
        }
        Record question = response.getQuestion();
        if (question == null
                || question.getDClass() != DClass.IN
                || !asked.getHeader().getFlag(Flags.RD)) {
            return null;
        }
        int type = question.getType();
        int bytesMax = isUdp ? DnsResponder.udpBytesMax(asked.getOPT()) : MESSAGE_BYTES_MAX;
        if (!isServed.test(question.getName())) {
            boolean isUnknown = response.getRcode() == Rcode.REFUSED || response.getRcode() == Rcode.NXDOMAIN;
            return isUnknown && type != Type.AXFR && type != Type.IXFR
                    ? () -> forward(client, asked, isUdp, bytesMax)
                    : null;
        }
        // Resolve a CNAME that points outside of the served domains, because the resolvers of C libraries do not
        // follow it.
        return (type == Type.A || type == Type.AAAA)
                        && response.getSection(Section.ANSWER).stream()
                                        .findFirst()
                                        .orElse(null)
                                instanceof CNAMERecord alias
                        && !isServed.test(alias.getTarget())
                ? () -> followAlias(client, response, alias.getTarget(), bytesMax)
                : null;
    }

    private byte[] forward(InetAddress client, Message query, boolean isUdp, int bytesMax) {
        Message response =
                resolve(client, query.clone(), isUdp).orElseGet(() -> DnsResponder.begin(query, Rcode.SERVFAIL));
        response.getHeader().setID(query.getHeader().getID());
        return response.toWire(bytesMax);
    }

    private byte[] followAlias(InetAddress client, Message response, Name target, int bytesMax) {
        resolve(
                        client,
                        Message.newQuery(
                                Record.newRecord(target, response.getQuestion().getType(), DClass.IN)),
                        true)
                .ifPresent(found ->
                        found.getSection(Section.ANSWER).forEach(each -> response.addRecord(each, Section.ANSWER)));
        response.getHeader().setFlag(Flags.RA);
        return response.toWire(bytesMax);
    }

    /// Queries the recursors in order, and returns the first valid answer. Returns no answer if too
    /// many queries are already waiting.
    private Optional<Message> resolve(InetAddress client, Message query, boolean isUdp) {
        if (!waiting.tryAcquire(client.getHostAddress())) {
            return Optional.empty();
        }
        try {
            // Use a random ID. If the client's ID were kept, the client could forge the recursor's response.
            query.getHeader().setID(new SecureRandom().nextInt(1 << Short.SIZE));
            return servers.stream()
                    .flatMap(server -> exchange(server, query.toWire(), isUdp).stream())
                    .filter(response ->
                            response.getHeader().getID() == query.getHeader().getID()
                                    && query.getQuestion().equals(response.getQuestion())
                                    && (response.getRcode() == Rcode.NOERROR || response.getRcode() == Rcode.NXDOMAIN))
                    .findFirst();
        } finally {
            waiting.release(client.getHostAddress());
        }
    }

    private static Optional<Message> exchange(InetSocketAddress server, byte[] query, boolean isUdp) {
        try {
            return Optional.of(new Message(isUdp ? overUdp(server, query) : overTcp(server, query)));
        } catch (IOException | IllegalArgumentException _) {
            return Optional.empty();
        }
    }

    private static byte[] overUdp(InetSocketAddress server, byte[] query) throws IOException {
        try (var socket = new DatagramSocket()) {
            socket.connect(server);
            socket.setSoTimeout(TIMEOUT_MILLIS);
            socket.send(new DatagramPacket(query, query.length));
            var response = new DatagramPacket(new byte[MESSAGE_BYTES_MAX], MESSAGE_BYTES_MAX);
            socket.receive(response);
            return Arrays.copyOf(response.getData(), response.getLength());
        }
    }

    private static byte[] overTcp(InetSocketAddress server, byte[] query) throws IOException {
        try (var socket = new Socket()) {
            socket.connect(server, TIMEOUT_MILLIS);
            socket.setSoTimeout(TIMEOUT_MILLIS);
            var framed = ByteBuffer.allocate(Short.BYTES + query.length);
            socket.getOutputStream()
                    .write(framed.putShort((short) query.length).put(query).array());
            var in = new DataInputStream(socket.getInputStream());
            return in.readNBytes(in.readUnsignedShort());
        }
    }
}
