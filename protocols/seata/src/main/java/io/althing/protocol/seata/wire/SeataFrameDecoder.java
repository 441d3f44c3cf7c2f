package io.althing.protocol.seata.wire;

import io.althing.store.data.Limit;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.CorruptedFrameException;
import java.util.List;

/// Decodes the bytes of a connection into [Frame]s. Invalid input causes an exception, which closes
/// the connection. The exception's message is logged.
public final class SeataFrameDecoder extends ByteToMessageDecoder {
    /// The largest frame that is accepted. Seata's server has the same limit.
    @Limit(of = "request", per = Limit.Per.REQUEST, unit = Limit.Unit.BYTES, beyond = "the connection is closed")
    static final int FRAME_BYTES_MAX = 8 << 20;

    private static final Frame.Type[] TYPES = Frame.Type.values();

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
        if (in.readableBytes() < Frame.HEAD_BYTES) {
            return;
        }
        int start = in.readerIndex();
        int length = in.getInt(start + Frame.LENGTH_OFFSET);
        try {
            check(in, start, length);
        } catch (CorruptedFrameException e) {
            // Discard the bytes, or Netty would decode them again when the connection closes.
            in.skipBytes(in.readableBytes());
            throw e;
        }
        if (in.readableBytes() >= length) {
            out.add(frame(in.readSlice(length)));
        }
    }

    private static void check(ByteBuf in, int start, int length) {
        if (in.getShort(start) != Frame.MAGIC || in.getByte(start + 2) < Frame.VERSION) {
            throw new CorruptedFrameException(
                    "this is not Seata's protocol in version 1 or later: use a client from 0.8 on, with"
                            + " transport.protocol=seata");
        }
        if (length < Frame.HEAD_BYTES || length > FRAME_BYTES_MAX) {
            throw new CorruptedFrameException("a frame has " + length + " bytes: the limit is " + FRAME_BYTES_MAX
                    + ", so change fewer rows at once");
        }
    }

    private static Frame frame(ByteBuf in) {
        in.skipBytes(Frame.LENGTH_OFFSET + Integer.BYTES);
        int headLength = in.readUnsignedShort();
        int type = in.readUnsignedByte();
        byte serialization = in.readByte();
        byte compression = in.readByte();
        int id = in.readInt();
        if (headLength < Frame.HEAD_BYTES || headLength > in.capacity() || type >= TYPES.length) {
            throw new CorruptedFrameException(
                    "invalid frame header: it has " + headLength + " bytes and the type " + type);
        }
        if (TYPES[type] == Frame.Type.HEARTBEAT || TYPES[type] == Frame.Type.HEARTBEAT_RESPONSE) {
            return new Frame(TYPES[type], id, null);
        }
        if (serialization != Frame.SERIALIZATION || compression != Frame.NO_COMPRESSION) {
            throw new CorruptedFrameException("serialization " + serialization + " with compression " + compression
                    + " is not supported: set transport.serialization=seata and transport.compressor=none");
        }
        // Skip the optional properties at the end of the header, which are not needed.
        in.skipBytes(headLength - Frame.HEAD_BYTES);
        return new Frame(TYPES[type], id, MessageReader.read(in.nioBuffer()));
    }
}
