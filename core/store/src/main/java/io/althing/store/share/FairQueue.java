package io.althing.store.share;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.PriorityQueue;

/// A queue whose owners get equal shares by cost, however many items each of them adds. The items of
/// one owner keep their order. This is start-time fair queueing (Goyal, Vin and Cheng, 1996).
public final class FairQueue<T> {
    private record Entry<T>(long start, long sequence, T item) implements Comparable<Entry<T>> {
        @Override
        public int compareTo(Entry<T> other) {
            return start == other.start ? Long.compare(sequence, other.sequence) : Long.compare(start, other.start);
        }
    }

    private final PriorityQueue<Entry<T>> entries = new PriorityQueue<>();

    /// For each owner, the virtual finish time of its last item. Virtual time counts the cost that
    /// has been served, not real time.
    private final Map<Object, Long> ends = new LinkedHashMap<>();

    private long virtualTime;
    private long sequence;
    private int purgeAtSize;

    public void add(Object owner, long cost, T item) {
        if (ends.size() >= purgeAtSize) {
            if (entries.isEmpty()) {
                ends.clear();
            }
            ends.values().removeIf(end -> end <= virtualTime);
            purgeAtSize = 2 * ends.size() + 64;
        }
        long start = Math.max(virtualTime, ends.getOrDefault(owner, 0L));
        ends.put(owner, start + cost);
        entries.add(new Entry<>(start, sequence++, item));
    }

    public boolean isEmpty() {
        return entries.isEmpty();
    }

    /// Returns the next item without removing it. The queue must not be empty.
    public T next() {
        return entries.element().item;
    }

    public T remove() {
        Entry<T> entry = entries.remove();
        virtualTime = entry.start;
        return entry.item;
    }

    public void clear() {
        entries.clear();
        ends.clear();
    }
}
