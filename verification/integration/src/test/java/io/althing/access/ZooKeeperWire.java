package io.althing.access;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.althing.feature.zookeeper.state.ZooKeeperError;
import io.althing.platform.permission.DeclaredRoute;
import io.althing.protocol.zookeeper.wire.OpCode;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;

/// Requests such as `GET_DATA /path false`: a constant of [OpCode], and the fields of its record. `acl`
/// stands for the open ACL, and `7L` is a long. Each client has one session.
final class ZooKeeperWire implements Wire.WithEvents {
    private static final String OPEN_ACL = "1 31 world anyone";

    private final int port;
    private final Map<Client, Socket> sockets = new EnumMap<>(Client.class);

    ZooKeeperWire(int port) {
        this.port = port;
    }

    private static int opCode(String request) {
        try {
            return OpCode.class.getField(request.split(" ", 2)[0]).getInt(null);
        } catch (ReflectiveOperationException e) {
            throw new AssertionError(request, e);
        }
    }

    @Override
    public DeclaredRoute route(String request, List<DeclaredRoute> routes) {
        return Wire.named("opcode " + opCode(request), routes);
    }

    /// Opens a session and logs in, unless the client has one. The session asks for a timeout of an
    /// hour, which the member shortens to its maximum.
    Socket connect(Client client) throws IOException {
        if (!sockets.containsKey(client)) {
            var socket = new Socket("127.0.0.1", port);
            socket.setSoTimeout(60_000);
            socket.setTcpNoDelay(true);
            sockets.put(client, socket);
            exchange(socket, "0 0L 3600000 0L 0123456789abcdef false");
            if (client != Client.ANONYMOUS) {
                send("AUTH 0 digest " + client.user + ":" + Client.PASSWORD, client);
            }
        }
        return sockets.get(client);
    }

    @Override
    public Reply send(String request, Client client) throws IOException {
        int type = opCode(request);
        Socket socket = connect(client);
        ByteBuffer response = exchange(socket, "1 " + type + request.replaceFirst("^\\S+", ""));
        var text = new StringBuilder();
        while (response.getInt(0) == -1) {
            // An event of a watch.
            text.append(new String(response.array(), ISO_8859_1));
            response = receive(socket);
        }
        int error = response.getInt(12);
        boolean hasFailedPart = error == 0
                && (type == OpCode.MULTI || type == OpCode.MULTI_READ)
                && response.getInt(16) == OpCode.ERROR;
        // The member closes the connection after these.
        if (type == OpCode.CLOSE_SESSION || type == OpCode.SASL || error == ZooKeeperError.UNIMPLEMENTED.code()) {
            disconnect(client);
        }
        return new Reply(
                error == 0 && !hasFailedPart, "error " + error + " " + text + new String(response.array(), ISO_8859_1));
    }

    /// `EXISTS` also sets its watch if the node does not exist.
    @Override
    public Callable<Reply> subscribe(String request, Client client) throws IOException {
        Reply reply = send(request, client);
        if (!reply.isOk() && !reply.text().startsWith("error " + ZooKeeperError.NO_NODE.code())) {
            return () -> reply;
        }
        return () -> new Reply(true, new String(receive(connect(client)).array(), ISO_8859_1));
    }

    void disconnect(Client client) throws IOException {
        if (sockets.containsKey(client)) {
            sockets.remove(client).close();
        }
    }

    private static ByteBuffer exchange(Socket socket, String fields) throws IOException {
        var bytes = new ByteArrayOutputStream();
        var out = new DataOutputStream(bytes);
        for (String field : fields.replace("acl", OPEN_ACL).split(" ", -1)) {
            if (field.matches("-?\\d{1,9}")) {
                out.writeInt(Integer.parseInt(field));
            } else if (field.matches("\\d+L")) {
                out.writeLong(Long.parseLong(field.replace("L", "")));
            } else if (field.matches("true|false")) {
                out.writeBoolean(Boolean.parseBoolean(field));
            } else {
                out.writeInt(field.length());
                out.writeBytes(field);
            }
        }
        socket.getOutputStream()
                .write(ByteBuffer.allocate(4 + bytes.size())
                        .putInt(bytes.size())
                        .put(bytes.toByteArray())
                        .array());
        return receive(socket);
    }

    private static ByteBuffer receive(Socket socket) throws IOException {
        var in = new DataInputStream(socket.getInputStream());
        return ByteBuffer.wrap(in.readNBytes(in.readInt()));
    }

    @Override
    public void close() throws IOException {
        for (Socket socket : sockets.values()) {
            socket.close();
        }
    }

    /// Words of four letters.
    record Words(int port) implements Wire {
        @Override
        public DeclaredRoute route(String request, List<DeclaredRoute> routes) {
            return Wire.named(request, routes);
        }

        @Override
        public boolean hasLogin() {
            return false;
        }

        @Override
        public Reply send(String request, Client client) throws IOException {
            try (var socket = new Socket("127.0.0.1", port)) {
                socket.setSoTimeout(60_000);
                socket.getOutputStream().write(request.getBytes(ISO_8859_1));
                String text = new String(socket.getInputStream().readAllBytes(), ISO_8859_1);
                return new Reply(!text.contains("is not executed"), text);
            }
        }
    }
}
