package io.althing.store.tree;

import io.althing.store.data.ByteReader;
import io.althing.store.data.ByteWriter;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A list of byte strings that share one array. Compared with one object for each string, this
/// takes a third of the memory, and leaves the garbage collector little to trace.
///
/// A list is immutable, except that its *owner* may reuse its arrays; see [TreeEditor].
final class PackedBytes {
    static final PackedBytes EMPTY = new PackedBytes(new byte[0], new int[0]);

    /// The heap for this object and the headers of its arrays.
    private static final int OVERHEAD_BYTES = 64;

    /// Up to this length, a plain loop compares keys faster than the JDK's vectorized method.
    private static final int SHORT_KEY_BYTES = 128;

    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

    /// The strings, which may be followed by unused space.
    private final byte[] data;

    /// The offset in `data` at which each string ends. Only the first `size` offsets are used.
    private final int[] ends;

    private final int size;
    private final @Nullable Object owner;

    private PackedBytes(byte[] data, int[] ends) {
        this(data, ends, ends.length, null);
    }

    private PackedBytes(byte[] data, int[] ends, int size, @Nullable Object owner) {
        this.data = data;
        this.ends = ends;
        this.size = size;
        this.owner = owner;
    }

    static PackedBytes of(byte[] only) {
        return new PackedBytes(only, new int[] {only.length});
    }

    int size() {
        return size;
    }

    /// Returns the total length of the strings.
    int dataBytes() {
        return start(size);
    }

    int heapBytes() {
        return OVERHEAD_BYTES + data.length + Integer.BYTES * ends.length;
    }

    private int start(int position) {
        return position == 0 ? 0 : ends[position - 1];
    }

    int length(int position) {
        return ends[position] - start(position);
    }

    byte[] get(int position) {
        return Arrays.copyOfRange(data, start(position), ends[position]);
    }

    ByteReader reader(int position) {
        return new ByteReader(data, start(position), ends[position]);
    }

    /// Searches a sorted list. Returns the position of the key or, if it is missing,
    /// `-(insertion point) - 1`.
    int search(byte[] key) {
        int low = 0;
        int high = size - 1;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            int order = compare(start(middle), ends[middle], key);
            if (order == 0) {
                return middle;
            }
            if (order < 0) {
                low = middle + 1;
            } else {
                high = middle - 1;
            }
        }
        return -low - 1;
    }

    /// Returns how many of the first `keys` equal the strings from `position` on.
    int matches(int position, List<byte[]> keys) {
        int end = position;
        while (end < size
                && end - position < keys.size()
                && compare(start(end), ends[end], keys.get(end - position)) == 0) {
            end++;
        }
        return end - position;
    }

    private int compare(int from, int to, byte[] key) {
        int length = Math.min(to - from, key.length);
        if (length > SHORT_KEY_BYTES) {
            return Arrays.compareUnsigned(data, from, to, key, 0, key.length);
        }
        int offset = 0;
        for (; offset + Long.BYTES <= length; offset += Long.BYTES) {
            long own = (long) LONGS.get(data, from + offset);
            long other = (long) LONGS.get(key, offset);
            if (own != other) {
                return Long.compareUnsigned(own, other);
            }
        }
        for (; offset < length; offset++) {
            if (data[from + offset] != key[offset]) {
                return Byte.compareUnsigned(data[from + offset], key[offset]);
            }
        }
        return to - from - key.length;
    }

    /// Returns a list in which `middle` replaces the strings from `from` (inclusive) to `to`
    /// (exclusive).
    ///
    /// @param editor the owner of the result, or null for none. If it also owns this list, the
    ///     result may reuse the arrays, and this list must not be read any more
    PackedBytes splice(int from, int to, PackedBytes middle, @Nullable Object editor) {
        boolean isOwned = editor != null && editor.equals(owner);
        int before = start(from);
        int after = start(to);
        int growth = middle.dataBytes() - (after - before);
        int oldBytes = dataBytes();
        int newBytes = oldBytes + growth;
        byte[] newData = isOwned && newBytes <= data.length ? data : Arrays.copyOf(data, capacity(newBytes, isOwned));
        if (growth != 0) {
            System.arraycopy(data, after, newData, after + growth, oldBytes - after);
        }
        System.arraycopy(middle.data, 0, newData, before, middle.dataBytes());

        int rest = from + middle.size;
        int newSize = rest + size - to;
        int[] newEnds = isOwned && newSize <= ends.length ? ends : Arrays.copyOf(ends, capacity(newSize, isOwned));
        if (rest != to) {
            System.arraycopy(ends, to, newEnds, rest, size - to);
        }
        for (int i = 0; i < middle.size; i++) {
            newEnds[from + i] = before + middle.ends[i];
        }
        for (int i = rest; growth != 0 && i < newSize; i++) {
            newEnds[i] += growth;
        }
        return new PackedBytes(newData, newEnds, newSize, editor);
    }

    /// Returns the length for a new array. Only a list that its owner changes repeatedly gets spare
    /// space, because most lists are changed once and then stay in the cache.
    private static int capacity(int needed, boolean isOwned) {
        return isOwned ? needed + needed / 4 : needed;
    }

    PackedBytes append(PackedBytes more) {
        return splice(size, size, more, null);
    }

    /// Returns the strings from `from` (inclusive) to `to` (exclusive).
    PackedBytes slice(int from, int to) {
        int offset = start(from);
        int[] newEnds = new int[to - from];
        Arrays.setAll(newEnds, i -> ends[from + i] - offset);
        return new PackedBytes(Arrays.copyOfRange(data, offset, start(to)), newEnds);
    }

    void write(ByteWriter out) {
        out.writeVarint(size);
        for (int i = 0; i < size; i++) {
            out.writeVarint(ends[i] - start(i));
        }
        out.writeVarint(dataBytes()).writeRaw(data, dataBytes());
    }

    static PackedBytes read(ByteReader in) {
        int[] ends = new int[in.readCount()];
        int end = 0;
        for (int i = 0; i < ends.length; i++) {
            end += (int) in.readVarint();
            ends[i] = end;
        }
        return new PackedBytes(in.readBytes().array(), ends);
    }
}
