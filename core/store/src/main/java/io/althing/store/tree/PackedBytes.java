package io.althing.store.tree;

import io.althing.store.data.ByteReader;
import io.althing.store.data.ByteWriter;
import java.util.Arrays;

/// An immutable list of byte strings that share one array. Compared with one object for each
/// string, this takes a third of the memory, and leaves the garbage collector little to trace.
final class PackedBytes {
    static final PackedBytes EMPTY = new PackedBytes(new byte[0], new int[0]);

    /// The heap for this object and the headers of its arrays.
    private static final int OVERHEAD_BYTES = 64;

    private final byte[] data;

    /// The offset in `data` at which each string ends.
    private final int[] ends;

    private PackedBytes(byte[] data, int[] ends) {
        this.data = data;
        this.ends = ends;
    }

    static PackedBytes of(byte[] only) {
        return new PackedBytes(only, new int[] {only.length});
    }

    int size() {
        return ends.length;
    }

    /// Returns the total length of the strings.
    int dataBytes() {
        return data.length;
    }

    int heapBytes() {
        return OVERHEAD_BYTES + data.length + Integer.BYTES * ends.length;
    }

    private int start(int position) {
        return position == 0 ? 0 : ends[position - 1];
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
        int high = ends.length - 1;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            int order = Arrays.compareUnsigned(data, start(middle), ends[middle], key, 0, key.length);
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

    /// Returns a list in which `middle` replaces the strings from `from` (inclusive) to `to`
    /// (exclusive).
    PackedBytes splice(int from, int to, PackedBytes middle) {
        int before = start(from);
        int after = start(to);
        int growth = middle.data.length - (after - before);
        byte[] newData = Arrays.copyOf(data, data.length + growth);
        System.arraycopy(middle.data, 0, newData, before, middle.data.length);
        if (growth != 0) {
            System.arraycopy(data, after, newData, after + growth, data.length - after);
        } else if (middle.size() == 1 && to - from == 1) {
            return new PackedBytes(newData, ends);
        }
        int[] newEnds = Arrays.copyOf(ends, ends.length - (to - from) + middle.size());
        int next = from;
        for (int end : middle.ends) {
            newEnds[next++] = before + end;
        }
        for (int i = to; i < ends.length; i++) {
            newEnds[next++] = ends[i] + growth;
        }
        return new PackedBytes(newData, newEnds);
    }

    PackedBytes append(PackedBytes more) {
        return splice(size(), size(), more);
    }

    /// Returns the strings from `from` (inclusive) to `to` (exclusive).
    PackedBytes slice(int from, int to) {
        int offset = start(from);
        int[] newEnds = new int[to - from];
        Arrays.setAll(newEnds, i -> ends[from + i] - offset);
        return new PackedBytes(Arrays.copyOfRange(data, offset, start(to)), newEnds);
    }

    void write(ByteWriter out) {
        out.writeVarint(ends.length);
        for (int i = 0; i < ends.length; i++) {
            out.writeVarint(ends[i] - start(i));
        }
        out.writeVarint(data.length).writeRaw(data);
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
