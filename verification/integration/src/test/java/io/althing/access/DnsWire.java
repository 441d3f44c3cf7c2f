package io.althing.access;

import io.althing.platform.permission.DeclaredRoute;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.List;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Section;
import org.xbill.DNS.Type;

/// Queries such as `SRV web.service.consul.`, over TCP.
record DnsWire(int port) implements Wire {
    @Override
    public DeclaredRoute route(String request, List<DeclaredRoute> routes) {
        return Wire.named("query", routes);
    }

    @Override
    public boolean hasLogin() {
        return false;
    }

    @Override
    public Reply send(String request, Client client) throws IOException {
        String[] parts = request.split(" ", 2);
        byte[] query = Message.newQuery(
                        org.xbill.DNS.Record.newRecord(Name.fromString(parts[1]), Type.value(parts[0]), DClass.IN))
                .toWire();
        if (parts[1].endsWith(".example.")) {
            return overUdp(query);
        }
        try (var socket = new Socket("127.0.0.1", port)) {
            socket.setSoTimeout(60_000);
            socket.getOutputStream()
                    .write(ByteBuffer.allocate(2 + query.length)
                            .putShort((short) query.length)
                            .put(query)
                            .array());
            var in = new DataInputStream(socket.getInputStream());
            var response = new Message(in.readNBytes(in.readUnsignedShort()));
            return new Reply(!response.getSection(Section.ANSWER).isEmpty(), response.toString());
        }
    }

    /// The member forwards foreign names with the client's transport, and the tests' recursor has
    /// only UDP.
    private Reply overUdp(byte[] query) throws IOException {
        try (var socket = new DatagramSocket()) {
            socket.setSoTimeout(60_000);
            socket.send(new DatagramPacket(query, query.length, InetAddress.getLoopbackAddress(), port));
            var packet = new DatagramPacket(new byte[512], 512);
            socket.receive(packet);
            var response = new Message(packet.getData());
            return new Reply(response.getRcode() == Rcode.NOERROR, response.toString());
        }
    }
}
