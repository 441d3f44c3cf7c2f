package io.althing.zookeeper.failover;

import java.io.BufferedOutputStream;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.List;
import org.apache.jute.BinaryInputArchive;
import org.apache.jute.BinaryOutputArchive;
import org.apache.jute.Record;
import org.apache.zookeeper.proto.ConnectRequest;
import org.apache.zookeeper.proto.ConnectResponse;
import org.apache.zookeeper.proto.ReplyHeader;
import org.apache.zookeeper.proto.RequestHeader;

/// A session on a plain socket. Unlike ZooKeeper's client it never sends a request through another
/// connection than the one before, and it can stop reading or sending.
final class RawSession implements AutoCloseable {
    private final int timeoutMillis;
    private Socket socket = new Socket();
    private DataInputStream in = new DataInputStream(new ByteArrayInputStream(new byte[0]));
    private DataOutputStream out = new DataOutputStream(new ByteArrayOutputStream());
    private ConnectResponse session = new ConnectResponse(0, 0, 0, new byte[16], false);
    private long lastZxid;

    /// @param timeoutMillis of the session
    RawSession(int timeoutMillis) {
        this.timeoutMillis = timeoutMillis;
    }

    static RawSession connected(int port, int timeoutMillis) throws IOException {
        var session = new RawSession(timeoutMillis);
        session.connect(port);
        return session;
    }

    /// Opens a connection, with the session if there is one already.
    ///
    /// @throws AssertionError if the session has expired
    void connect(int port) throws IOException {
        connect(port, session.getSessionId(), session.getPasswd());
        if (session.getTimeOut() == 0) {
            throw new AssertionError("the session has expired");
        }
    }

    /// Returns the timeout of the session; 0 if the server refuses it.
    int connect(int port, long id, byte[] password) throws IOException {
        open(port);
        send(new ConnectRequest(0, lastZxid, timeoutMillis, id, password, false));
        flush();
        var response = new ConnectResponse();
        response.deserialize(BinaryInputArchive.getArchive(new ByteArrayInputStream(frame())), "");
        session = response;
        return session.getTimeOut();
    }

    /// Opens a connection without a session.
    void open(int port) throws IOException {
        socket.close();
        socket = new Socket();
        socket.connect(new InetSocketAddress("127.0.0.1", port), timeoutMillis);
        socket.setTcpNoDelay(true);
        socket.setSoTimeout(timeoutMillis);
        in = new DataInputStream(socket.getInputStream());
        out = new DataOutputStream(new BufferedOutputStream(socket.getOutputStream(), 1 << 16));
    }

    long id() {
        return session.getSessionId();
    }

    /// Adds a request to those that the next [#flush] sends.
    void send(int xid, int type, Record body) throws IOException {
        send(new RequestHeader(xid, type), body);
    }

    private void send(Record... records) throws IOException {
        var frame = new ByteArrayOutputStream();
        for (Record each : records) {
            each.serialize(BinaryOutputArchive.getArchive(frame), "");
        }
        out.writeInt(frame.size());
        frame.writeTo(out);
    }

    /// Sends bytes that need not be a frame.
    void sendBytes(byte... bytes) throws IOException {
        out.write(bytes);
        out.flush();
    }

    void flush() throws IOException {
        out.flush();
    }

    private byte[] frame() throws IOException {
        byte[] frame = new byte[in.readInt()];
        in.readFully(frame);
        return frame;
    }

    /// Reads the next response or event.
    ReplyHeader receive(Record... body) throws IOException {
        var archive = BinaryInputArchive.getArchive(new ByteArrayInputStream(frame()));
        var header = new ReplyHeader();
        header.deserialize(archive, "");
        lastZxid = Math.max(lastZxid, header.getZxid());
        for (Record each : header.getErr() == 0 ? List.of(body) : List.<Record>of()) {
            each.deserialize(archive, "");
        }
        return header;
    }

    /// Waits until the server closes the connection.
    ///
    /// @throws java.net.SocketTimeoutException if it does not
    void awaitEnd() throws IOException {
        byte[] ignored = new byte[1 << 16];
        while (in.read(ignored) >= 0) {
            // Responses to earlier requests.
        }
    }

    /// Breaks the connection. The session does not end.
    void disconnect() throws IOException {
        socket.close();
    }

    @Override
    public void close() throws IOException {
        disconnect();
    }
}
