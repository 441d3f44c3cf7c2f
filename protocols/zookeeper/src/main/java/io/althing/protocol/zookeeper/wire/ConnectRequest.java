package io.althing.protocol.zookeeper.wire;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufInputStream;
import java.io.IOException;
import org.apache.jute.BinaryInputArchive;

/// The first frame that a client sends, which creates or resumes a session.
///
/// @param lastZxidSeen the newest zxid that the client has seen on any member
/// @param session the id of the session to resume, or 0 for a new session
/// @param hasReadOnlyFlag whether the client sent the read-only field, which the response must then
///     contain too. Clients before ZooKeeper 3.4 do not know the field
/// @param acceptsReadOnly whether the client accepts a server that serves only reads
public record ConnectRequest(
        long lastZxidSeen,
        int timeoutMillis,
        long session,
        byte[] password,
        boolean hasReadOnlyFlag,
        boolean acceptsReadOnly) {
    public static ConnectRequest read(ByteBuf frame) throws IOException {
        var in = new BinaryInputArchive(new ByteBufInputStream(frame), frame.readableBytes(), 0);
        in.readInt("protocolVersion");
        long lastZxidSeen = in.readLong("lastZxidSeen");
        int timeoutMillis = in.readInt("timeOut");
        long session = in.readLong("sessionId");
        byte[] password = in.readBuffer("passwd");
        boolean hasReadOnlyFlag = frame.isReadable();
        return new ConnectRequest(
                lastZxidSeen,
                timeoutMillis,
                session,
                password == null ? new byte[0] : password,
                hasReadOnlyFlag,
                hasReadOnlyFlag && in.readBool("readOnly"));
    }
}
