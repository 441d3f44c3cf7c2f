package io.althing.platform.encoding;

import io.althing.store.data.ByteReader;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/// Encodes a map: the number of entries, and then the key and the value of each entry.
///
/// @param isSorted true to write the entries in the natural order of their keys; false to keep the
///     order of a `SequencedMap`
record MapShape(Shape key, Shape value, boolean isSorted) implements Shape {
    private static final int SMALL_TREE_MAX = 256;

    @Override
    public void write(Object map, Encoder out) {
        boolean isInOrder = !isSorted || map instanceof SortedMap<?, ?> sorted && sorted.comparator() == null;
        Map<?, ?> entries = isInOrder ? (Map<?, ?>) map : new TreeMap<Object, Object>((Map<?, ?>) map);
        out.bytes.writeVarint(entries.size());
        out.contentSize += entries.size();
        for (Map.Entry<?, ?> each : entries.entrySet()) {
            key.write(each.getKey(), out);
            value.write(each.getValue(), out);
        }
    }

    @Override
    public Object read(ByteReader in) {
        return isSorted
                ? Collections.unmodifiableSortedMap(fill(new TreeMap<>(), in))
                : Collections.unmodifiableSequencedMap(fill(new LinkedHashMap<>(), in));
    }

    private <M extends Map<Object, Object>> M fill(M map, ByteReader in) {
        int count = in.readCount();
        int stepsOfEach = 2 + (isSorted ? stepsToSort(count) : 0);
        for (int left = count; left > 0; left--) {
            in.budget().step(stepsOfEach);
            map.put(key.read(in), value.read(in));
        }
        return map;
    }

    /// Returns the further steps for each entry of a sorted map or a set. A large tree compares each
    /// key with many others, which takes longer than decoding it.
    static int stepsToSort(int count) {
        return count <= SMALL_TREE_MAX ? 0 : (Integer.SIZE - Integer.numberOfLeadingZeros(count)) / 2;
    }

    @Override
    public Object defaultValue() {
        return Collections.emptySortedMap();
    }

    @Override
    public String toString() {
        return (isSorted ? "map<" : "sequenced map<") + key + ", " + value + ">";
    }
}
