package io.althing.compatibility.differential;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/// Performs the same operations on two servers.
final class ComparedRun {
    static final int CLIENTS = 3;

    private static final Duration SHRINK_MAX = Duration.ofSeconds(20);
    private static final AtomicInteger RUNS = new AtomicInteger();

    private final int expectedPort;
    private final int actualPort;

    ComparedRun(int expectedPort, int actualPort) {
        this.expectedPort = expectedPort;
        this.actualPort = actualPort;
    }

    record Difference(List<Operation> operations, Observation expected, Observation actual) {
        @Override
        public String toString() {
            StringBuilder text = new StringBuilder("after\n");
            operations.forEach(operation -> text.append("  ").append(operation).append('\n'));
            return text + "ZooKeeper: " + expected + "\nAlthing:   " + actual + "\n";
        }

        private boolean isLike(Difference other) {
            return operations.getLast().type() == other.operations.getLast().type();
        }
    }

    /// Returns the first difference, with the operations up to it, or null.
    Difference run(List<Operation> operations) throws IOException {
        // A path below it that lacks its slash is not that of another run.
        String root = "/run" + RUNS.incrementAndGet() + "-";
        ZxidOrder order = new ZxidOrder();
        try (ObservedServer expected = new ObservedServer(expectedPort, root, CLIENTS);
                ObservedServer actual = new ObservedServer(actualPort, root, CLIENTS)) {
            for (int i = 0; i < operations.size(); i++) {
                Observation left = expected.perform(operations.get(i));
                Observation right = actual.perform(operations.get(i));
                if (!left.equals(right, order)) {
                    return new Difference(List.copyOf(operations.subList(0, i + 1)), left, right);
                }
            }
        }
        return null;
    }

    /// Removes operations as long as the last one still differs, for a limited time.
    Difference shrink(Difference found) throws IOException {
        long endNanos = System.nanoTime() + SHRINK_MAX.toNanos();
        Difference least = found;
        for (int size = found.operations().size() / 2; size > 0; size /= 2) {
            for (int from = 0; from < least.operations().size() - 1 && System.nanoTime() < endNanos; ) {
                List<Operation> fewer = new ArrayList<>(least.operations());
                fewer.subList(from, Math.min(from + size, fewer.size() - 1)).clear();
                Difference rest = run(fewer);
                if (rest != null && rest.isLike(least)) {
                    least = rest;
                } else {
                    from += size;
                }
            }
        }
        return least;
    }
}
