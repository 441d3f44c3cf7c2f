package io.althing.protocol.zookeeper;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.apache.jute.BinaryInputArchive;
import org.apache.jute.BinaryOutputArchive;
import org.apache.jute.Record;
import org.apache.zookeeper.proto.ConnectRequest;
import org.apache.zookeeper.proto.ConnectResponse;
import org.apache.zookeeper.proto.ReplyHeader;
import org.apache.zookeeper.proto.RequestHeader;
import org.apache.zookeeper.proto.WatcherEvent;

/// A socket that speaks the protocol, also badly.
final class RawClient implements AutoCloseable {
    private final Socket socket;
    private final DataInputStream in;
    private final DataOutputStream out;

    RawClient(int port) throws IOException {
        socket = new Socket("127.0.0.1", port);
        socket.setSoTimeout(60_000);
        in = new DataInputStream(socket.getInputStream());
        out = new DataOutputStream(socket.getOutputStream());
    }

    /// With the longest session timeout, as this client sends no pings.
    static RawClient connected(int port) throws IOException {
        var client = new RawClient(port);
        client.connect(0, 0, new byte[16], 40_000);
        return client;
    }

    static byte[] bytes(Record... records) throws IOException {
        var bytes = new ByteArrayOutputStream();
        var archive = BinaryOutputArchive.getArchive(bytes);
        for (Record record : records) {
            record.serialize(archive, "record");
        }
        return bytes.toByteArray();
    }

    void sendBytes(byte... bytes) throws IOException {
        out.write(bytes);
        out.flush();
    }

    void sendFrame(byte... content) throws IOException {
        out.writeInt(content.length);
        sendBytes(content);
    }

    void send(int xid, int type, Record... body) throws IOException {
        byte[] header = bytes(new RequestHeader(xid, type));
        byte[] rest = bytes(body);
        var frame = new ByteArrayOutputStream();
        frame.write(header);
        frame.write(rest);
        sendFrame(frame.toByteArray());
    }

    ConnectResponse connect(long lastZxidSeen, long session, byte[] password) throws IOException {
        return connect(lastZxidSeen, session, password, 10_000);
    }

    ConnectResponse connect(long lastZxidSeen, long session, byte[] password, int timeoutMillis) throws IOException {
        sendFrame(bytes(new ConnectRequest(0, lastZxidSeen, timeoutMillis, session, password, false)));
        return read(new ConnectResponse());
    }

    BinaryInputArchive frame() throws IOException {
        byte[] frame = new byte[in.readInt()];
        in.readFully(frame);
        return BinaryInputArchive.getArchive(new ByteArrayInputStream(frame));
    }

    private <R extends Record> R read(R record) throws IOException {
        record.deserialize(frame(), "record");
        return record;
    }

    ReplyHeader header() throws IOException {
        return read(new ReplyHeader());
    }

    /// The paths of all events before the next response, which is skipped.
    List<String> eventPaths() throws IOException {
        var paths = new ArrayList<String>();
        while (true) {
            var frame = frame();
            var header = new ReplyHeader();
            header.deserialize(frame, "header");
            if (header.getXid() != -1) {
                return paths;
            }
            var event = new WatcherEvent();
            event.deserialize(frame, "event");
            paths.add(event.getPath());
        }
    }

    /// Everything until the server closes the connection.
    String rest() throws IOException {
        return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
