package io.althing.store.data;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Collection;
import java.util.function.BiConsumer;

/// Builds a byte array that [ByteReader] can decode. Most numbers are written as varints
/// (little-endian, base 128), so a small number takes one byte.
public final class ByteWriter {
    /// Extra capacity that is added when the buffer grows. Without it, the few bytes that follow a
    /// large value would double the buffer again.
    private static final int SPARE_BYTES = 256;

    private byte[] buffer;
    private int size;

    public ByteWriter(int expectedBytes) {
        this.buffer = new byte[expectedBytes];
    }

    public ByteWriter clear() {
        size = 0;
        return this;
    }

    public int size() {
        return size;
    }

    public ByteWriter writeByte(int value) {
        reserve(1);
        buffer[size++] = (byte) value;
        return this;
    }

    /// Writes an unsigned varint; a negative number takes ten bytes.
    public ByteWriter writeVarint(long value) {
        reserve(Math.ceilDiv(Long.SIZE - Long.numberOfLeadingZeros(value | 1), 7));
        long rest = value;
        while ((rest & ~0x7FL) != 0) {
            buffer[size++] = (byte) (rest | 0x80);
            rest >>>= 7;
        }
        buffer[size++] = (byte) rest;
        return this;
    }

    /// Writes eight bytes, the most significant first, so that the bytes sort like the unsigned
    /// number.
    public ByteWriter writeLong(long value) {
        reserve(Long.BYTES);
        for (int shift = 56; shift >= 0; shift -= 8) {
            buffer[size++] = (byte) (value >>> shift);
        }
        return this;
    }

    public ByteWriter writeRaw(byte[] bytes) {
        return writeRaw(bytes, bytes.length);
    }

    /// Writes the first `length` bytes of an array.
    public ByteWriter writeRaw(byte[] bytes, int length) {
        reserve(length);
        System.arraycopy(bytes, 0, buffer, size, length);
        size += length;
        return this;
    }

    /// Writes the length and then the bytes.
    public ByteWriter writeBytes(Bytes bytes) {
        return writeVarint(bytes.length()).writeRaw(bytes.array());
    }

    /// Writes a count, and then the elements; see [ByteReader#readList].
    public <T> ByteWriter writeList(Collection<T> all, BiConsumer<ByteWriter, T> element) {
        writeVarint(all.size());
        all.forEach(each -> element.accept(this, each));
        return this;
    }

    public ByteWriter writeText(String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        return writeVarint(bytes.length).writeRaw(bytes);
    }

    /// Inserts a length prefix at `position` for all bytes written since then. The result is the
    /// same as if [#writeBytes] had written those bytes.
    public ByteWriter insertLength(int position) {
        int length = size - position;
        int end = size;
        int lengthBytes = writeVarint(length).size - end;
        System.arraycopy(buffer, position, buffer, position + lengthBytes, length);
        size = position;
        writeVarint(length);
        size += length;
        return this;
    }

    public byte[] toByteArray() {
        return Arrays.copyOf(buffer, size);
    }

    /// Returns the written bytes, without a copy if they fill the buffer. This writer must not be
    /// used afterwards.
    byte[] finish() {
        return size == buffer.length ? buffer : toByteArray();
    }

    /// Returns the written bytes followed by `tail`. Unlike [#writeRaw], this copies a large tail
    /// only once.
    public byte[] toByteArrayWith(byte[] tail) {
        byte[] bytes = new byte[size + tail.length];
        System.arraycopy(buffer, 0, bytes, 0, size);
        System.arraycopy(tail, 0, bytes, size, tail.length);
        return bytes;
    }

    private void reserve(int more) {
        if (buffer.length - size < more) {
            buffer = Arrays.copyOf(buffer, Math.max(buffer.length * 2, size + more + SPARE_BYTES));
        }
    }
}
