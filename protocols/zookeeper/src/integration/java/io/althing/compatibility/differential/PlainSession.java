package io.althing.compatibility.differential;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketException;
import java.util.ArrayList;
import java.util.List;
import org.apache.jute.BinaryInputArchive;
import org.apache.jute.BinaryOutputArchive;
import org.apache.jute.Record;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.proto.ConnectRequest;
import org.apache.zookeeper.proto.ConnectResponse;
import org.apache.zookeeper.proto.ReplyHeader;
import org.apache.zookeeper.proto.RequestHeader;
import org.apache.zookeeper.proto.SetWatches2;
import org.apache.zookeeper.proto.SyncRequest;
import org.apache.zookeeper.proto.WatcherEvent;

/// A session on a plain socket. It sends requests that ZooKeeper's client refuses, and shows the
/// order of watch events and responses.
final class PlainSession implements AutoCloseable {
    private static final int SESSION_MILLIS = 30_000;
    private static final int RESPONSE_MILLIS = 20_000;
    private static final int REQUESTS_UNTIL_END = 1000;
    private static final int EVENT = -1;
    private static final int AUTH = -4;
    private static final int SET_WATCHES = -8;

    private final int port;
    private Socket socket = new Socket();
    private ConnectResponse session = new ConnectResponse(0, 0, 0, new byte[16], false);
    private long lastZxid;
    private int lastXid;

    record Event(int type, String path, long zxid) {}

    /// @param events that came before the response
    /// @param body empty with an error
    record Response(List<Event> events, long zxid, int error, byte[] body) {}

    PlainSession(int port) throws IOException {
        this.port = port;
        connect();
    }

    /// Breaks the connection, and continues the session on another one.
    void reconnect() throws IOException {
        socket.close();
        connect();
    }

    private void connect() throws IOException {
        socket = new Socket("127.0.0.1", port);
        socket.setTcpNoDelay(true);
        socket.setSoTimeout(RESPONSE_MILLIS);
        write(new ConnectRequest(0, lastZxid, SESSION_MILLIS, session.getSessionId(), session.getPasswd(), false));
        session.deserialize(archive(readFrame()), "");
        if (session.getTimeOut() == 0) {
            throw new IOException("the server refused the session");
        }
    }

    long id() {
        return session.getSessionId();
    }

    /// @throws EOFException if the server closed the connection
    Response call(int type, Record request) throws IOException {
        return receive(send(type, request));
    }

    private int send(int type, Record request) throws IOException {
        int xid = switch (type) {
            case OpCode.auth -> AUTH;
            case OpCode.setWatches2 -> SET_WATCHES;
            default -> ++lastXid;
        };
        if (request instanceof SetWatches2 watches) {
            watches.setRelativeZxid(lastZxid);
        }
        write(new RequestHeader(xid, type), request);
        return xid;
    }

    private Response receive(int xid) throws IOException {
        List<Event> events = new ArrayList<>();
        while (true) {
            DataInputStream frame = readFrame();
            ReplyHeader header = new ReplyHeader();
            header.deserialize(archive(frame), "");
            if (header.getXid() == EVENT) {
                WatcherEvent event = new WatcherEvent();
                event.deserialize(archive(frame), "");
                events.add(new Event(event.getType(), event.getPath(), header.getZxid()));
            } else if (header.getXid() == xid) {
                lastZxid = Math.max(lastZxid, header.getZxid());
                return new Response(events, header.getZxid(), header.getErr(), frame.readAllBytes());
            } else {
                throw new IOException("response " + header.getXid() + " instead of " + xid);
            }
        }
    }

    /// Asks the server to send the events of all earlier changes. [#awaitEvents] must follow.
    void requestEvents() throws IOException {
        try {
            send(OpCode.sync, new SyncRequest("/"));
        } catch (EOFException _) {
            // Reading the response fails in the same way.
        }
    }

    /// @throws EOFException if the server closed the connection
    List<Event> awaitEvents() throws IOException {
        return receive(lastXid).events();
    }

    /// Sends requests until the server closes the connection, but not without end: ZooKeeper still
    /// responds to some after it has decided to close it.
    ///
    /// @throws EOFException if the server closed it
    void awaitEnd() throws IOException {
        for (int i = 0; i < REQUESTS_UNTIL_END; i++) {
            call(OpCode.sync, new SyncRequest("/"));
        }
    }

    private void write(Record... records) throws IOException {
        ByteArrayOutputStream frame = new ByteArrayOutputStream();
        for (Record each : records) {
            each.serialize(BinaryOutputArchive.getArchive(frame), "");
        }
        ByteArrayOutputStream framed = new ByteArrayOutputStream();
        new DataOutputStream(framed).writeInt(frame.size());
        frame.writeTo(framed);
        try {
            socket.getOutputStream().write(framed.toByteArray());
        } catch (SocketException e) {
            throw closed(e);
        }
    }

    private static EOFException closed(SocketException cause) {
        return (EOFException) new EOFException("connection reset").initCause(cause);
    }

    private DataInputStream readFrame() throws IOException {
        try {
            DataInputStream in = new DataInputStream(socket.getInputStream());
            byte[] frame = new byte[in.readInt()];
            in.readFully(frame);
            return new DataInputStream(new ByteArrayInputStream(frame));
        } catch (SocketException e) {
            throw closed(e);
        }
    }

    static BinaryInputArchive archive(DataInputStream in) {
        return new BinaryInputArchive(in);
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
