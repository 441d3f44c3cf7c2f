package io.althing.platform.encoding;

import io.althing.store.data.ByteReader;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/// Encodes a list or a set: the number of elements, and then the elements. A set is written in the
/// natural order of its elements.
record ListShape(Shape element, boolean isSet) implements Shape {
    @Override
    public void write(Object value, Encoder out) {
        boolean isInOrder = !isSet || value instanceof SortedSet<?> set && set.comparator() == null;
        Collection<?> elements = isInOrder ? (Collection<?>) value : new TreeSet<Object>((Collection<?>) value);
        out.bytes.writeVarint(elements.size());
        out.contentSize += elements.size();
        for (Object each : elements) {
            element.write(each, out);
        }
    }

    @Override
    public Object read(ByteReader in) {
        Object[] elements = new Object[in.readCount()];
        in.budget().step(elements.length);
        in.budget().stepSinceLevel2(isSet ? (long) elements.length * MapShape.stepsToSort(elements.length) : 0);
        for (int i = 0; i < elements.length; i++) {
            elements[i] = element.read(in);
        }
        return isSet ? Collections.unmodifiableSortedSet(new TreeSet<>(List.of(elements))) : List.of(elements);
    }

    @Override
    public Object defaultValue() {
        return isSet ? Collections.emptySortedSet() : List.of();
    }

    @Override
    public String toString() {
        return (isSet ? "set<" : "list<") + element + ">";
    }
}
