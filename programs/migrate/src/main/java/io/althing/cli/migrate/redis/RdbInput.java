package io.althing.cli.migrate.redis;

import io.althing.client.kv.Bytes;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/// Decodes the numbers, strings and packed lists of an RDB file. On damaged input, the methods
/// throw a [java.nio.BufferUnderflowException], an [IndexOutOfBoundsException] or an
/// [IllegalArgumentException].
record RdbInput(ByteBuffer bytes) {
    private static final int END = 0xFF;

    /// The maximum compression ratio of LZF: three compressed bytes expand to at most 264 bytes.
    private static final int EXPANSION_MAX = 88;

    int unsigned() {
        return Byte.toUnsignedInt(bytes.get());
    }

    /// Reads a signed little-endian number of `count` bytes.
    long signed(int count) {
        return Long.reverseBytes(bigEndian(count)) >> (Long.BYTES - count) * Byte.SIZE;
    }

    private long bigEndian(int count) {
        long number = 0;
        for (int i = 0; i < count; i++) {
            number = number << Byte.SIZE | unsigned();
        }
        return number;
    }

    long length() {
        return length(unsigned());
    }

    private long length(int first) {
        return switch (first >> 6) {
            case 0 -> first;
            case 1 -> (first & 0x3F) << Byte.SIZE | unsigned();
            case 2 -> bigEndian(first == 0x80 ? Integer.BYTES : Long.BYTES);
            default -> throw new IllegalArgumentException("a length is expected");
        };
    }

    void skipLengths(int count) {
        for (int i = 0; i < count; i++) {
            length();
        }
    }

    void skip(long count) {
        bytes.position(bytes.position() + available(count));
    }

    private int available(long count) {
        return (int) Objects.checkIndex(count, bytes.remaining() + 1L);
    }

    private Bytes take(long count) {
        byte[] taken = new byte[available(count)];
        bytes.get(taken);
        return Bytes.of(taken);
    }

    private static Bytes text(long number) {
        return Bytes.of(Long.toString(number));
    }

    Bytes string() {
        int first = unsigned();
        return switch (first) {
            case 0xC0, 0xC1, 0xC2 -> text(signed(1 << (first & 3)));
            case 0xC3 -> decompressed();
            default -> take(length(first));
        };
    }

    List<Bytes> strings(long count) {
        List<Bytes> strings = new ArrayList<>();
        for (long i = 0; i < count; i++) {
            strings.add(string());
        }
        return strings;
    }

    /// Reads a string that contains a packed list, and returns a decoder for its content.
    RdbInput nested() {
        return new RdbInput(ByteBuffer.wrap(string().toArray()));
    }

    private Bytes decompressed() {
        int compressed = available(length());
        long limit = Math.min(Integer.MAX_VALUE, (long) compressed * EXPANSION_MAX);
        byte[] out = new byte[(int) Objects.checkIndex(length(), limit)];
        for (int at = 0; at < out.length; ) {
            int control = unsigned();
            int count = control >> 5;
            if (count == 0) {
                bytes.get(out, at, control + 1);
                at += control + 1;
            } else {
                int end = at + count + (count == 7 ? unsigned() : 0) + 2;
                int distance = ((control & 0x1F) << Byte.SIZE | unsigned()) + 1;
                for (; at < end; at++) {
                    out[at] = out[at - distance];
                }
            }
        }
        return Bytes.of(out);
    }

    /// Decodes a ziplist, the packed list format of Redis before version 7.
    List<Bytes> ziplist() {
        skip(10);
        List<Bytes> elements = new ArrayList<>();
        for (int previous = unsigned(); previous != END; previous = unsigned()) {
            skip(previous == 0xFE ? Integer.BYTES : 0);
            int first = unsigned();
            elements.add(
                    switch (first) {
                        case 0xC0 -> text(signed(2));
                        case 0xD0 -> text(signed(4));
                        case 0xE0 -> text(signed(8));
                        case 0xF0 -> text(signed(3));
                        case 0xFE -> text(signed(1));
                        default -> first > 0xF0 ? text(first - 0xF1L) : take(length(first));
                    });
        }
        return elements;
    }

    List<Bytes> listpack() {
        skip(6);
        List<Bytes> elements = new ArrayList<>();
        for (int first = unsigned(); first != END; first = unsigned()) {
            int start = bytes.position() - 1;
            elements.add(packed(first));
            skipTrailingSize(bytes.position() - start);
        }
        return elements;
    }

    /// Skips the size that follows an element of a listpack, with seven bits in each byte. Older
    /// servers write a zero byte before the sizes 16,383, 2,097,151 and 268,435,455. Valkey 9.1 does
    /// not, and the version of the file does not show the difference.
    private void skipTrailingSize(int size) {
        int padding = bytes.get(bytes.position()) == 0 ? 1 : 0;
        skip(padding + Math.ceilDiv(Integer.SIZE - Integer.numberOfLeadingZeros(size), 7));
    }

    /// Reads a set of integers: the size of one integer in bytes, their number, and the integers.
    List<Bytes> intset() {
        int width = (int) signed(Integer.BYTES);
        if (width != Short.BYTES && width != Integer.BYTES && width != Long.BYTES) {
            throw new IllegalArgumentException("an integer of a set has " + width + " bytes");
        }
        List<Bytes> members = new ArrayList<>();
        for (long left = signed(Integer.BYTES); left > 0; left--) {
            members.add(text(signed(width)));
        }
        return members;
    }

    private Bytes packed(int first) {
        if (first < 0x80) {
            return text(first);
        } else if (first < 0xC0) {
            return take(first & 0x3F);
        } else if (first < 0xE0) {
            // A signed number of 13 bits.
            return text(((first & 0x1F) << Byte.SIZE | unsigned()) << 19 >> 19);
        } else if (first < 0xF0) {
            return take((first & 0xF) << Byte.SIZE | unsigned());
        }
        return first == 0xF0 ? take(signed(4)) : text(signed(first == 0xF4 ? 8 : first - 0xEF));
    }
}
