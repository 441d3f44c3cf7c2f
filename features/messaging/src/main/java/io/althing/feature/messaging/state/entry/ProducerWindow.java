package io.althing.feature.messaging.state.entry;

import io.althing.store.data.Limit;
import java.util.Collections;
import java.util.SortedSet;
import java.util.TreeSet;

/// The sequence numbers of a producer's requests that were applied, which is used to detect
/// repetitions. Requests may arrive out of order.
///
/// @param seenMillis the time at which the latest request arrived
/// @param floor all sequence numbers up to this one were applied, or are too old to know
/// @param above the applied sequence numbers above the floor
public record ProducerWindow(long seenMillis, long floor, SortedSet<Long> above) {
    public ProducerWindow {
        above = Collections.unmodifiableSortedSet(above);
    }

    /// The maximum number of sequence numbers that are remembered above the floor. It limits how
    /// far out of order a request may arrive.
    @Limit(
            of = "requests of a producer that feature level 1 remembers",
            per = Limit.Per.OWNER,
            beyond = "an older request is refused")
    public static final int SIZE_MAX = 1_000;

    public static final ProducerWindow NEW = new ProducerWindow(0, -1, new TreeSet<>());

    public boolean contains(long sequence) {
        return sequence <= floor || above.contains(sequence);
    }

    /// Returns whether the window can no longer tell if `sequence` was applied. The floor passes a
    /// missing number only when more than [#SIZE_MAX] greater numbers were applied, so a number that
    /// the window contains and that is not too old was really applied.
    public boolean isTooOld(long sequence) {
        return sequence < floor - (SIZE_MAX - above.size());
    }

    /// Returns a window that also contains `sequence`, which this window must not contain yet.
    public ProducerWindow with(long sequence, long nowMillis) {
        var rest = new TreeSet<>(above);
        rest.add(sequence);
        // Gaps may never be filled, because a producer can start at any number or skip numbers. So the floor also
        // rises when the set is full.
        long next = floor;
        while (!rest.isEmpty() && (rest.first() == next + 1 || rest.size() > SIZE_MAX)) {
            next = rest.removeFirst();
        }
        return new ProducerWindow(nowMillis, next, rest);
    }
}
