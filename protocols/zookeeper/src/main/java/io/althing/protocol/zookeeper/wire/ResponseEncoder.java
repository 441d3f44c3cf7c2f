package io.althing.protocol.zookeeper.wire;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufOutputStream;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.io.UncheckedIOException;
import org.apache.jute.BinaryOutputArchive;
import org.apache.zookeeper.proto.ReplyHeader;
import org.apache.zookeeper.proto.WatcherEvent;

/// Encodes responses and watch events into frames. Not thread-safe.
public final class ResponseEncoder {
    public static final int PASSWORD_BYTES = 16;

    private static final int NOTIFICATION_XID = -1;
    private static final int CONNECTED = 3;

    /// A buffer that has grown beyond this size is replaced after use, to free its memory.
    private static final int KEPT_BYTES_MAX = 64 << 10;

    /// The buffer in which all frames are encoded. It is reused with its archive, because each new
    /// archive would allocate a buffer of its own.
    private ByteBuf buffer = Unpooled.buffer(1 << 10);

    private BinaryOutputArchive out = new BinaryOutputArchive(new ByteBufOutputStream(buffer));

    public byte[] response(int xid, long zxid, Response response) {
        return frame(archive -> {
            new ReplyHeader(xid, zxid, response.error()).serialize(archive, "header");
            if (response.body() != null) {
                response.body().write(archive);
            }
        });
    }

    /// Encodes a watch event.
    ///
    /// @param type the number of a ZooKeeper `Watcher.Event.EventType`
    public byte[] notification(long zxid, int type, String path) {
        return frame(archive -> {
            new ReplyHeader(NOTIFICATION_XID, zxid, ErrorCode.OK).serialize(archive, "header");
            new WatcherEvent(type, CONNECTED, path).serialize(archive, "event");
        });
    }

    /// Encodes the response to a client's first frame.
    ///
    /// @param timeoutMillis the session timeout, or 0 if the session does not exist or the password
    ///     is wrong
    /// @param isReadOnly whether the connection serves only reads
    public byte[] connected(
            ConnectRequest request, int timeoutMillis, long session, byte[] password, boolean isReadOnly) {
        return frame(archive -> {
            archive.writeInt(0, "protocolVersion");
            archive.writeInt(timeoutMillis, "timeOut");
            archive.writeLong(session, "sessionId");
            archive.writeBuffer(password, "passwd");
            if (request.hasReadOnlyFlag()) {
                archive.writeBool(isReadOnly, "readOnly");
            }
        });
    }

    private byte[] frame(Response.Body content) {
        buffer.clear().writeInt(0);
        try {
            content.write(out);
        } catch (IOException e) {
            throw new UncheckedIOException("a buffer in memory cannot be written", e);
        }
        buffer.setInt(0, buffer.readableBytes() - Integer.BYTES);
        byte[] frame = new byte[buffer.readableBytes()];
        buffer.readBytes(frame);
        if (buffer.capacity() > KEPT_BYTES_MAX) {
            buffer = Unpooled.buffer(1 << 10);
            out = new BinaryOutputArchive(new ByteBufOutputStream(buffer));
        }
        return frame;
    }
}
