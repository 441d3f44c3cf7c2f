package io.althing.fuzz.ports;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;

/// Builds messages of the wire formats by hand, so that nothing keeps them valid.
final class Wire {
    static final int DATA = 0;
    static final int HEADERS = 1;
    private static final int SETTINGS = 4;
    private static final int END_STREAM = 1;
    private static final int END_HEADERS = 4;
    private static final int FRAME_BYTES_MAX = 16_384;

    private Wire() {}

    /// Joins bytes, texts, and numbers in the length of their type and the network's byte order.
    static byte[] bytes(Object... parts) {
        var out = new ByteArrayOutputStream();
        for (Object part : parts) {
            out.writeBytes(
                    switch (part) {
                        case byte[] bytes -> bytes;
                        case String text -> text.getBytes(ISO_8859_1);
                        case Byte number -> new byte[] {number};
                        case Short number ->
                            ByteBuffer.allocate(2).putShort(number).array();
                        case Integer number ->
                            ByteBuffer.allocate(4).putInt(number).array();
                        case Long number ->
                            ByteBuffer.allocate(8).putLong(number).array();
                        default -> throw new IllegalArgumentException(String.valueOf(part));
                    });
        }
        return out.toByteArray();
    }

    /// Puts the length in front, in four bytes.
    static byte[] sized(Object... parts) {
        byte[] content = bytes(parts);
        return bytes(content.length, content);
    }

    /// Puts the length in front, in two bytes.
    static byte[] shortSized(Object... parts) {
        byte[] content = bytes(parts);
        return bytes((short) content.length, content);
    }

    static byte[] varint(long number) {
        var out = new ByteArrayOutputStream();
        long rest = number;
        while ((rest & ~0x7fL) != 0) {
            out.write((int) (rest & 0x7f) | 0x80);
            rest >>>= 7;
        }
        out.write((int) rest);
        return out.toByteArray();
    }

    /// A field of protobuf with a text, bytes or a message.
    static byte[] field(int number, Object... parts) {
        byte[] content = bytes(parts);
        return bytes(varint(number << 3 | 2), varint(content.length), content);
    }

    /// Begins a connection of HTTP/2, whose calls may receive so many bytes each.
    static byte[] http2(int windowBytes) {
        return bytes("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n", frame(SETTINGS, 0, 0, bytes((short) 4, windowBytes)));
    }

    static byte[] frame(int type, int flags, int stream, byte[] content) {
        return bytes(content.length << 8 | type, (byte) flags, stream, content);
    }

    /// Begins a call of gRPC.
    static byte[] call(int stream, String method) {
        String[] headers = {
            ":method",
            "POST",
            ":scheme",
            "http",
            ":path",
            "/" + method,
            ":authority",
            "localhost",
            "content-type",
            "application/grpc",
            "te",
            "trailers",
            "x-mq-client-id",
            "client"
        };
        var block = new ByteArrayOutputStream();
        for (int i = 0; i < headers.length; i += 2) {
            String name = headers[i];
            String value = headers[i + 1];
            block.writeBytes(bytes((byte) 0, (byte) name.length(), name, (byte) value.length(), value));
        }
        return frame(HEADERS, END_HEADERS, stream, block.toByteArray());
    }

    /// A message of a call of gRPC.
    static byte[] message(int stream, byte[] message, boolean isLast) {
        ByteBuffer rest = ByteBuffer.wrap(bytes((byte) 0, sized(message)));
        var out = new ByteArrayOutputStream();
        while (rest.hasRemaining()) {
            byte[] part = new byte[Math.min(rest.remaining(), FRAME_BYTES_MAX)];
            rest.get(part);
            out.writeBytes(frame(DATA, isLast && !rest.hasRemaining() ? END_STREAM : 0, stream, part));
        }
        return out.toByteArray();
    }
}
