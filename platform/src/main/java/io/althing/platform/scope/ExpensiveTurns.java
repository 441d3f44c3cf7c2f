package io.althing.platform.scope;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.althing.store.memory.HeapShare;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// Tracks the running pieces of work ([ScopeTurn]s) that have allocated much memory. When a garbage
/// collection leaves the heap nearly full, this class cancels those that have allocated the most.
/// It cancels nothing while the heap has space, because a valid request can create more garbage
/// than the heap holds. Thread-safe.
final class ExpensiveTurns {
    /// A turn is registered only after it has allocated this much.
    static final long TURN_BYTES_MIN = 4 << 20;

    /// If all turns together have allocated less, they are not what has filled the heap.
    static final long ALL_BYTES_MIN = Math.max(32 << 20, HeapShare.WORK.bytes() * 3 / 4);

    private static final double HEAP_FILL_MAX = 0.85;

    private record Candidate(ScopeTurn turn, long bytes) {}

    @GuardedBy("this")
    private final Set<ScopeTurn> turns = new HashSet<>();

    /// How full the heap was after the last collection that this class has seen. The figure that
    /// the first turn finds may be hours old, so only a different one cancels work.
    @GuardedBy("this")
    private double heapFill;

    /// Registers a turn, and chooses turns to cancel if a new collection has left the heap short.
    synchronized void update(ScopeTurn turn) {
        double fill = turn.scope.usage.heapFillAfterCollection();
        boolean isNewFigure = !turns.isEmpty() && fill != heapFill;
        heapFill = fill;
        turns.add(turn);
        if (isNewFigure && fill > HEAP_FILL_MAX) {
            cancelMostExpensive();
        }
    }

    /// Cancels turns, the most expensive first, until they account for half of what all turns have
    /// allocated. If that does not free enough, the next collection cancels more.
    @GuardedBy("this")
    private void cancelMostExpensive() {
        List<Candidate> candidates = turns.stream()
                .filter(turn -> !turn.isChosen)
                .map(turn -> new Candidate(turn, turn.allocatedBytes))
                .sorted(Comparator.comparingLong(Candidate::bytes).reversed())
                .toList();
        long allBytes = candidates.stream().mapToLong(Candidate::bytes).sum();
        long cancelledBytes = 0;
        for (int i = 0; allBytes > ALL_BYTES_MIN && cancelledBytes < allBytes / 2; i++) {
            candidates.get(i).turn.cancelForMemory();
            cancelledBytes += candidates.get(i).bytes;
        }
    }

    synchronized void remove(ScopeTurn turn) {
        turns.remove(turn);
    }
}
