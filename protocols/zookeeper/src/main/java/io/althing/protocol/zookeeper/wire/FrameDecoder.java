package io.althing.protocol.zookeeper.wire;

import io.althing.node.transport.Channels;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import java.nio.charset.StandardCharsets;
import java.util.List;

/// Splits a client's input into length-prefixed frames. Instead of its first frame, a client may
/// send a four-letter command for operators, which is passed on as a `String`.
public final class FrameDecoder extends ByteToMessageDecoder {
    private static final int WORD_LENGTH = 4;

    private final int frameBytesMax;
    private boolean isFirst = true;

    /// @param frameBytesMax the maximum size of a frame, without its length prefix
    public FrameDecoder(int frameBytesMax) {
        this.frameBytesMax = frameBytesMax;
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
        if (in.readableBytes() < Integer.BYTES) {
            return;
        }
        int length = in.getInt(in.readerIndex());
        if (length < 0 || length > frameBytesMax) {
            if (isFirst && isWord(in)) {
                out.add(in.readCharSequence(WORD_LENGTH, StandardCharsets.US_ASCII)
                        .toString());
            } else {
                Channels.close(context);
            }
            in.skipBytes(in.readableBytes());
            return;
        }
        if (in.readableBytes() >= Integer.BYTES + length) {
            isFirst = false;
            in.skipBytes(Integer.BYTES);
            out.add(in.readRetainedSlice(length));
        }
    }

    private static boolean isWord(ByteBuf in) {
        for (int i = in.readerIndex(); i < in.readerIndex() + WORD_LENGTH; i++) {
            if (in.getByte(i) < 'a' || in.getByte(i) > 'z') {
                return false;
            }
        }
        return true;
    }
}
