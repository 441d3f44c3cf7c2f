package io.althing.platform.encoding;

import io.althing.store.data.ByteReader;
import io.althing.store.data.ByteWriter;

/// Encodes numbers and byte strings for use in keys. The bytes sort in the same order as the
/// values. No encoding is a prefix of another, so further parts of a key can follow without
/// breaking that order.
final class OrderedBytes {
    private static final int ZERO = 0x80;
    private static final int END = 0;
    private static final int ESCAPE = 1;

    private OrderedBytes() {}

    /// Writes a number: one byte for its sign and length, and then its significant bytes.
    static void writeNumber(long number, ByteWriter out) {
        int length = Long.BYTES - Long.numberOfLeadingZeros(number < 0 ? ~number : number) / Byte.SIZE;
        out.writeByte(number < 0 ? ZERO - 1 - length : ZERO + length);
        for (int i = length - 1; i >= 0; i--) {
            out.writeByte((int) (number >> i * Byte.SIZE));
        }
    }

    static long readNumber(ByteReader in) {
        int first = in.readByte();
        long number = first < ZERO ? -1 : 0;
        for (int left = first < ZERO ? ZERO - 1 - first : first - ZERO; left > 0; left--) {
            number = number << Byte.SIZE | in.readByte();
        }
        return number;
    }

    /// Writes a byte string that ends with the byte 0. Within the string, the byte 0 is escaped as
    /// the bytes 1 1, and the byte 1 as 1 2.
    static void writeString(byte[] bytes, ByteWriter out) {
        writeBeginning(bytes, out);
        out.writeByte(END);
    }

    /// Writes the escaped bytes without the final 0. The result is a prefix of the encoding of
    /// every string that begins with `bytes`.
    static void writeBeginning(byte[] bytes, ByteWriter out) {
        int plain = 0;
        while (plain < bytes.length && bytes[plain] != END && bytes[plain] != ESCAPE) {
            plain++;
        }
        if (plain == bytes.length) {
            out.writeRaw(bytes);
            return;
        }
        for (byte each : bytes) {
            if (each == END || each == ESCAPE) {
                out.writeByte(ESCAPE).writeByte(each + 1);
            } else {
                out.writeByte(each);
            }
        }
    }

    static byte[] readString(ByteReader in) {
        var bytes = new ByteWriter(Math.min(in.remaining(), 64));
        for (int next = in.readByte(); next != END; next = in.readByte()) {
            bytes.writeByte(next == ESCAPE ? in.readByte() - 1 : next);
        }
        return bytes.toByteArray();
    }
}
