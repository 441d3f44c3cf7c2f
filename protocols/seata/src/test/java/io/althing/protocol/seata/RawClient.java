package io.althing.protocol.seata;

import io.althing.protocol.seata.wire.Frame;
import io.althing.protocol.seata.wire.ManagerRegistration;
import io.althing.protocol.seata.wire.MessageReader;
import io.netty.buffer.ByteBufUtil;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import org.apache.seata.core.protocol.AbstractMessage;
import org.apache.seata.core.protocol.RegisterRMRequest;

/// One connection that sends and receives single frames.
final class RawClient implements AutoCloseable {
    private static final int TIMEOUT_MILLIS = 60_000;
    private static final int HEAD_BYTES = 16;

    private final Socket socket;
    private final DataInputStream in;
    private int lastId;

    RawClient(int port) throws IOException {
        socket = new Socket("127.0.0.1", port);
        socket.setSoTimeout(TIMEOUT_MILLIS);
        in = new DataInputStream(socket.getInputStream());
    }

    /// @param resources separated by commas; empty for an application that only begins transactions
    static RawClient registered(int port, String application, String resources) throws IOException {
        var client = new RawClient(port);
        if (resources.isEmpty()) {
            client.call(new ManagerRegistration(application, "group"));
        } else {
            var registration = new RegisterRMRequest(application, "group");
            registration.setResourceIds(resources);
            client.call(registration);
        }
        return client;
    }

    void send(byte... bytes) throws IOException {
        socket.getOutputStream().write(bytes);
    }

    void send(Frame.Type type, int id, AbstractMessage message) throws IOException {
        send(ByteBufUtil.getBytes(new Frame(type, id, message).encode()));
    }

    /// @param message null for a heartbeat
    record Received(int type, int id, AbstractMessage message) {}

    /// Throws an [java.io.EOFException] once the server has closed the connection.
    Received receive() throws IOException {
        byte[] head = new byte[HEAD_BYTES];
        in.readFully(head);
        ByteBuffer fields = ByteBuffer.wrap(head);
        byte[] body = new byte[fields.getInt(3) - HEAD_BYTES];
        in.readFully(body);
        if (body.length == 0) {
            return new Received(head[9], fields.getInt(12), null);
        }
        ByteBuffer rest = ByteBuffer.wrap(body);
        short type = rest.getShort();
        AbstractMessage message = MessageReader.emptyMessage(type);
        Frame.codec(type).decode(message, rest);
        return new Received(head[9], fields.getInt(12), message);
    }

    /// Sends a request and returns its response, the next frame that arrives.
    @SuppressWarnings("unchecked") // the test knows the response of its request
    <R extends AbstractMessage> R call(AbstractMessage request) throws IOException {
        send(Frame.Type.REQUEST, ++lastId, request);
        return (R) receive().message();
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
