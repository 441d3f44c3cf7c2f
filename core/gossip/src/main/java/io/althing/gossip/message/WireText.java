package io.althing.gossip.message;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/// Encodes and decodes the numbers and texts in gossip messages.
final class WireText {
    private static final int LAST_SHIFT = 63;

    private WireText() {}

    static int sizeBytes(long number) {
        return Math.max(1, (Long.SIZE - Long.numberOfLeadingZeros(number) + 6) / 7);
    }

    static int sizeBytes(String text) {
        return 1 + text.getBytes(StandardCharsets.UTF_8).length;
    }

    static void write(long number, ByteBuffer out) {
        long rest = number;
        while ((rest & ~0x7FL) != 0) {
            out.put((byte) (rest | 0x80));
            rest >>>= 7;
        }
        out.put((byte) rest);
    }

    static void write(String text, ByteBuffer out) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        out.put((byte) bytes.length).put(bytes);
    }

    static int readByte(ByteBuffer in) throws MalformedPacketException {
        if (!in.hasRemaining()) {
            throw new MalformedPacketException("truncated");
        }
        return Byte.toUnsignedInt(in.get());
    }

    static long readNumber(ByteBuffer in) throws MalformedPacketException {
        long number = 0;
        for (int shift = 0; shift <= LAST_SHIFT; shift += 7) {
            int next = readByte(in);
            number |= (long) (next & 0x7F) << shift;
            if ((next & 0x80) == 0) {
                return number;
            }
        }
        throw new MalformedPacketException("a number has more than 64 bits");
    }

    static String readText(ByteBuffer in) throws MalformedPacketException {
        byte[] bytes = new byte[readByte(in)];
        if (in.remaining() < bytes.length) {
            throw new MalformedPacketException("truncated");
        }
        in.get(bytes);
        String text = new String(bytes, StandardCharsets.UTF_8);
        // Decoding replaces each invalid byte by a three-byte character, which could make the text too long to
        // forward.
        if (text.getBytes(StandardCharsets.UTF_8).length != bytes.length) {
            throw new MalformedPacketException("a text is not UTF-8");
        }
        return text;
    }
}
