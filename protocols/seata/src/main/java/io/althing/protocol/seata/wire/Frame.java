package io.althing.protocol.seata.wire;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import org.apache.seata.core.protocol.AbstractMessage;
import org.apache.seata.core.protocol.MessageType;
import org.apache.seata.serializer.seata.MessageCodecFactory;
import org.apache.seata.serializer.seata.MessageSeataCodec;
import org.jspecify.annotations.Nullable;

/// A frame of version 1 of Seata's protocol. Its header has these fields, with their sizes in
/// bytes: magic number (2), version (1), frame length (4), header length (2), type (1),
/// serialization (1), compression (1) and id (4).
///
/// Version 2 has the same header and the same requests. A member reads frames of any later version
/// as version 1, and responds in version 1, as Seata's own servers do. The client then switches to
/// the version of the first response.
///
/// @param id the id of the request, which the response repeats
/// @param message the message, or null for a heartbeat
public record Frame(Type type, int id, @Nullable AbstractMessage message) {
    static final short MAGIC = (short) 0xdada;
    static final byte VERSION = 1;
    static final int HEAD_BYTES = 16;
    static final int LENGTH_OFFSET = 3;

    /// The code of Seata's own serialization format, which its clients use by default.
    static final byte SERIALIZATION = 1;

    static final byte NO_COMPRESSION = 0;

    /// The type of a frame. The ordinal is the number on the wire, so the order must not change.
    public enum Type {
        REQUEST,
        RESPONSE,
        /// A one-way request. Despite the name, it gets a response if it is a registration or a
        /// batch of requests.
        ONE_WAY,
        HEARTBEAT,
        HEARTBEAT_RESPONSE
    }

    public ByteBuf encode() {
        ByteBuf frame = Unpooled.buffer()
                .writeShort(MAGIC)
                .writeByte(VERSION)
                .writeInt(0)
                .writeShort(HEAD_BYTES)
                .writeByte(type.ordinal())
                .writeByte(SERIALIZATION)
                .writeByte(NO_COMPRESSION)
                .writeInt(id);
        if (message != null) {
            // The codec of merged messages derives their length from that of its buffer, so it gets one of its own.
            ByteBuf body = Unpooled.buffer();
            codec(message.getTypeCode()).encode(message, body);
            frame.writeShort(message.getTypeCode()).writeBytes(body);
        }
        return frame.setInt(LENGTH_OFFSET, frame.readableBytes());
    }

    /// Returns the codec for the fields of a type of message.
    public static MessageSeataCodec codec(short type) {
        short known = switch (type) {
            case ResourceUnregistration.TYPE -> MessageType.TYPE_REG_RM;
            case ResourceUnregistration.Response.TYPE -> MessageType.TYPE_REG_RM_RESULT;
            default -> type;
        };
        return MessageCodecFactory.getMessageCodec(known, VERSION);
    }
}
