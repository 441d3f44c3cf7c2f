package io.althing.feature.messaging.state.entry;

import io.althing.store.data.Limit;
import java.util.Collections;
import java.util.SortedSet;
import java.util.TreeSet;

/// Which requests of a producer were applied. Requests can arrive in another order than they were
/// sent.
///
/// @param seenMillis when the last one came
/// @param floor all requests up to this number were applied, or are too old to know
/// @param above applied requests above the floor
public record ProducerWindow(long seenMillis, long floor, SortedSet<Long> above) {
    public ProducerWindow {
        above = Collections.unmodifiableSortedSet(above);
    }

    /// How far a request may be behind the latest one.
    @Limit(of = "requests of a producer that are remembered", beyond = "an older request is refused")
    public static final int SIZE_MAX = 1_000;

    public static final ProducerWindow NEW = new ProducerWindow(0, -1, new TreeSet<>());

    public boolean contains(long sequence) {
        return sequence <= floor || above.contains(sequence);
    }

    /// @param sequence is not contained
    public ProducerWindow with(long sequence, long nowMillis) {
        var rest = new TreeSet<>(above);
        rest.add(sequence);
        // A producer that is new here, or that uses other numbers for other members, begins anywhere.
        long next = floor;
        while (!rest.isEmpty() && (rest.first() == next + 1 || rest.size() > SIZE_MAX)) {
            next = rest.removeFirst();
        }
        return new ProducerWindow(nowMillis, next, rest);
    }
}
