package io.althing.access;

import com.google.gson.Gson;
import io.althing.platform.permission.DeclaredRoute;
import io.althing.protocol.seata.wire.Frame;
import io.althing.protocol.seata.wire.MessageReader;
import io.althing.protocol.seata.wire.ResourceUnregistration;
import io.netty.buffer.ByteBufUtil;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.List;
import org.apache.seata.core.protocol.AbstractMessage;
import org.apache.seata.core.protocol.MessageType;
import org.apache.seata.core.protocol.RegisterRMRequest;

/// Requests such as `GLOBAL_BEGIN JSON`: a constant of [MessageType], and the fields of its message. Each has
/// a connection of its own, whose client claims to be the victim's application, unless it is in
/// a team.
record SeataWire(int port) implements Wire {
    private static final Gson JSON = new Gson();
    private static final int HEAD_BYTES = 16;

    private static short type(String request) {
        if (request.startsWith("UNREG_RM ")) {
            return new ResourceUnregistration().getTypeCode();
        }
        try {
            return MessageType.class
                    .getField("TYPE_" + request.split(" ", 2)[0])
                    .getShort(null);
        } catch (ReflectiveOperationException e) {
            throw new AssertionError(request, e);
        }
    }

    @Override
    public DeclaredRoute route(String request, List<DeclaredRoute> routes) {
        return Wire.named("type " + type(request), routes);
    }

    @Override
    public boolean hasLogin() {
        return false;
    }

    @Override
    public Reply send(String request, Client client) throws IOException {
        short type = type(request);
        Class<? extends AbstractMessage> kind = MessageReader.emptyMessage(type).getClass();
        try (var socket = new Socket("127.0.0.1", port)) {
            socket.setSoTimeout(60_000);
            write(
                    socket,
                    Frame.Type.REQUEST,
                    new RegisterRMRequest((client.isOfTeamRun() ? client : Client.VICTIM).user, "group"));
            Reply registration = read(socket);
            AbstractMessage message = JSON.fromJson(request.split(" ", 2)[1], kind);
            if (request.contains("_RESULT ")) {
                // The answer to a call has no response.
                write(socket, Frame.Type.RESPONSE, message);
                return registration;
            }
            write(socket, Frame.Type.REQUEST, message);
            return read(socket);
        }
    }

    private static void write(Socket socket, Frame.Type type, AbstractMessage message) throws IOException {
        socket.getOutputStream().write(ByteBufUtil.getBytes(new Frame(type, 1, message).encode()));
    }

    private static Reply read(Socket socket) throws IOException {
        var in = new DataInputStream(socket.getInputStream());
        byte[] head = in.readNBytes(HEAD_BYTES);
        if (head.length < HEAD_BYTES) {
            return new Reply(false, "the member has closed the connection");
        }
        var body = ByteBuffer.wrap(in.readNBytes(ByteBuffer.wrap(head).getInt(3) - HEAD_BYTES));
        short type = body.getShort();
        AbstractMessage message = MessageReader.emptyMessage(type);
        Frame.codec(type).decode(message, body);
        String json = JSON.toJson(message);
        return new Reply(json.contains("\"Success\"") || json.contains("\"identified\":true"), json);
    }
}
