package io.althing.protocol.rocketmq.remoting;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.format.json.JsonTrees;
import io.althing.store.data.Bytes;
import io.althing.store.data.Limit;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.CorruptedFrameException;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.TreeMap;

/// Decodes and encodes the frames of the classic protocol. A frame that cannot be decoded closes
/// the connection.
public final class RemotingCodec extends ByteToMessageDecoder {
    /// The maximum size of a frame. It allows for the largest message, and as much again for the
    /// data that is sent with it.
    @Limit(
            of = "request of a classic client",
            per = Limit.Per.REQUEST,
            unit = Limit.Unit.BYTES,
            beyond = "the connection is closed")
    private static final int FRAME_BYTES_MAX = 8 << 20;

    @Limit(
            of = "header of a request of a classic client",
            per = Limit.Per.REQUEST,
            unit = Limit.Unit.BYTES,
            beyond = "the connection is closed")
    private static final int HEADER_BYTES_MAX = 128 << 10;

    private static final List<String> LANGUAGES =
            List.of("JAVA", "CPP", "DOTNET", "PYTHON", "DELPHI", "ERLANG", "RUBY", "OTHER", "HTTP", "GO", "PHP");

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
        if (in.readableBytes() < 2 * Integer.BYTES) {
            return;
        }
        int length = in.getInt(in.readerIndex());
        int encoding = in.getUnsignedByte(in.readerIndex() + Integer.BYTES);
        int headerBytes = in.getUnsignedMedium(in.readerIndex() + Integer.BYTES + 1);
        try {
            if (length > FRAME_BYTES_MAX
                    || encoding > 1
                    || headerBytes > HEADER_BYTES_MAX
                    || length < Integer.BYTES + headerBytes) {
                throw new IllegalArgumentException("it has " + length + " bytes, with a header of " + headerBytes);
            }
            if (in.readableBytes() >= Integer.BYTES + length) {
                ByteBuf header = in.skipBytes(2 * Integer.BYTES).readSlice(headerBytes);
                var body = Bytes.wrap(ByteBufUtil.getBytes(in.readSlice(length - Integer.BYTES - headerBytes)));
                out.add(encoding == 0 ? readJson(header, body) : readBinary(header, body));
            }
        } catch (RuntimeException e) {
            // Discard the remaining bytes, or Netty would decode them again when the connection closes.
            in.skipBytes(in.readableBytes());
            throw new CorruptedFrameException(
                    "the data is not a frame of RocketMQ's classic protocol of at most " + FRAME_BYTES_MAX + " bytes",
                    e);
        }
    }

    private static RemotingFrame readJson(ByteBuf in, Bytes body) {
        ObjectNode header = RemotingJson.read(ByteBufUtil.getBytes(in));
        ObjectNode given = RemotingJson.object(header, "extFields");
        var fields = new TreeMap<String, String>();
        JsonTrees.names(given).forEach(name -> fields.put(name, RemotingJson.text(given, name)));
        String language = RemotingJson.text(header, "language");
        return new RemotingFrame(
                (int) RemotingJson.number(header, "code", 0),
                LANGUAGES.contains(language) ? language : "OTHER",
                (int) RemotingJson.number(header, "version", 0),
                (int) RemotingJson.number(header, "opaque", 0),
                (int) RemotingJson.number(header, "flag", 0),
                RemotingJson.text(header, "remark"),
                fields,
                body,
                false);
    }

    private static RemotingFrame readBinary(ByteBuf in, Bytes body) {
        int code = in.readShort();
        int language = in.readUnsignedByte();
        int version = in.readShort();
        int opaque = in.readInt();
        int flags = in.readInt();
        String remark = readText(in, in.readInt());
        ByteBuf given = in.readSlice(in.readInt());
        var fields = new TreeMap<String, String>();
        while (given.isReadable()) {
            fields.put(readText(given, given.readUnsignedShort()), readText(given, given.readInt()));
        }
        String name = language < LANGUAGES.size() ? LANGUAGES.get(language) : "OTHER";
        return new RemotingFrame(code, name, version, opaque, flags, remark, fields, body, true);
    }

    private static String readText(ByteBuf in, int bytes) {
        return in.readSlice(bytes).toString(StandardCharsets.UTF_8);
    }

    public static ByteBuf encode(RemotingFrame frame) {
        ByteBuf head = Unpooled.buffer().writeLong(0);
        if (frame.isBinary()) {
            writeBinary(frame, head);
        } else {
            var header = new LinkedHashMap<String, Object>();
            header.put("code", frame.code());
            header.put("extFields", frame.fields());
            header.put("flag", frame.flags());
            header.put("language", frame.language());
            header.put("opaque", frame.opaque());
            if (!frame.remark().isEmpty()) {
                header.put("remark", frame.remark());
            }
            header.put("serializeTypeCurrentRPC", "JSON");
            header.put("version", frame.version());
            head.writeCharSequence(RemotingJson.write(header), StandardCharsets.UTF_8);
        }
        int headerBytes = head.writerIndex() - 2 * Integer.BYTES;
        head.setInt(0, Integer.BYTES + headerBytes + frame.body().length())
                .setBoolean(Integer.BYTES, frame.isBinary())
                .setMedium(Integer.BYTES + 1, headerBytes);
        return Unpooled.wrappedBuffer(head, Unpooled.wrappedBuffer(frame.body().array()));
    }

    private static void writeBinary(RemotingFrame frame, ByteBuf out) {
        out.writeShort(frame.code())
                .writeByte(LANGUAGES.indexOf(frame.language()))
                .writeShort(frame.version());
        writeText(out.writeInt(frame.opaque()).writeInt(frame.flags()), frame.remark());
        int start = out.writeInt(0).writerIndex();
        frame.fields().forEach((name, value) -> {
            out.writeShort(ByteBufUtil.utf8Bytes(name)).writeCharSequence(name, StandardCharsets.UTF_8);
            writeText(out, value);
        });
        out.setInt(start - Integer.BYTES, out.writerIndex() - start);
    }

    private static void writeText(ByteBuf out, String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        out.writeInt(bytes.length).writeBytes(bytes);
    }
}
