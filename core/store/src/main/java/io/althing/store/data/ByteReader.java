package io.althing.store.data;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;

/// Decodes the bytes that [ByteWriter] has written. Malformed input causes an
/// [UnreadableDataException].
public final class ByteReader {
    private final byte[] array;
    private final int end;
    private final WorkBudget budget;
    private int position;

    public ByteReader(byte[] array) {
        this(array, 0, array.length);
    }

    public ByteReader(byte[] array, int from, int to) {
        this(array, from, to, WorkBudget.NONE);
    }

    public ByteReader(byte[] array, int from, int to, WorkBudget budget) {
        this.budget = budget;
        this.array = array;
        this.position = from;
        this.end = to;
    }

    /// Returns the work budget that a decoder must charge for the objects that it builds from these
    /// bytes.
    public WorkBudget budget() {
        return budget;
    }

    public int remaining() {
        return end - position;
    }

    public int position() {
        return position;
    }

    /// Returns another reader of the same bytes, which begins at a [#position].
    public ByteReader at(int from) {
        return new ByteReader(array, from, end, budget);
    }

    public int readByte() {
        need(1);
        return array[position++] & 0xFF;
    }

    public long readVarint() {
        long value = 0;
        for (int shift = 0; shift < 64; shift += 7) {
            int next = readByte();
            if (shift == 63 && next > 1) {
                break;
            }
            value |= (long) (next & 0x7F) << shift;
            if (next < 0x80) {
                return value;
            }
        }
        throw new UnreadableDataException("a number longer than 64 bits at byte " + position);
    }

    /// Reads a varint that must fit into an `int`.
    public int readInt() {
        long value = readVarint();
        if (value != (int) value) {
            throw new UnreadableDataException("a number longer than 32 bits before byte " + position);
        }
        return (int) value;
    }

    public long readLong() {
        need(Long.BYTES);
        long value = 0;
        for (int i = 0; i < Long.BYTES; i++) {
            value = value << 8 | array[position++] & 0xFF;
        }
        return value;
    }

    /// Reads the element count of a list whose elements take at least one byte each. A count above
    /// the number of remaining bytes is rejected, so damaged input cannot cause a large allocation.
    public int readCount() {
        long count = readVarint();
        if (count < 0 || count > remaining()) {
            throw new UnreadableDataException("count " + count + " with " + remaining() + " bytes left");
        }
        return (int) count;
    }

    /// Reads a count, and then so many elements.
    public <T> List<T> readList(Function<ByteReader, T> element) {
        int count = readCount();
        var all = new ArrayList<T>(count);
        for (int i = 0; i < count; i++) {
            all.add(element.apply(this));
        }
        return all;
    }

    public Bytes readBytes() {
        int length = readCount();
        position += length;
        return Bytes.wrap(Arrays.copyOfRange(array, position - length, position));
    }

    public String readText() {
        int length = readCount();
        position += length;
        return new String(array, position - length, length, StandardCharsets.UTF_8);
    }

    public void skip(int count) {
        need(count);
        position += count;
    }

    public void requireEnd() {
        if (position != end) {
            throw new UnreadableDataException(remaining() + " bytes left over");
        }
    }

    private void need(int bytes) {
        if (end - position < bytes) {
            throw new UnreadableDataException("needs " + bytes + " bytes and has " + remaining());
        }
    }
}
