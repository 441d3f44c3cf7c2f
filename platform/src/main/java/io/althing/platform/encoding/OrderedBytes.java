package io.althing.platform.encoding;

import io.althing.store.data.ByteReader;
import io.althing.store.data.ByteWriter;

/// Writes numbers and byte strings so that their bytes sort like the values, and so that none is the
/// beginning of another. Further parts of a key can therefore follow.
final class OrderedBytes {
    private static final int ZERO = 0x80;
    private static final int END = 0;
    private static final int ESCAPE = 1;

    private OrderedBytes() {}

    /// Writes a byte with the sign and the length, and then the significant bytes.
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

    /// Writes the bytes, with 1 1 for a zero and 1 2 for a one, and then a zero.
    static void writeString(byte[] bytes, ByteWriter out) {
        writeBeginning(bytes, out);
        out.writeByte(END);
    }

    /// Writes what all strings begin with that begin with these bytes.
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
