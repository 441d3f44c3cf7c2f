package io.althing.compatibility.differential;

import io.althing.platform.differential.Difference;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/// Performs the same operations on two servers.
final class ComparedRun {
    static final int CLIENTS = 3;

    private static final AtomicInteger RUNS = new AtomicInteger();

    private final int expectedPort;
    private final int actualPort;

    ComparedRun(int expectedPort, int actualPort) {
        this.expectedPort = expectedPort;
        this.actualPort = actualPort;
    }

    /// Returns the first difference, if there is one. Later differences can follow from it.
    List<Difference> run(List<Operation> operations) throws IOException {
        // A path below it that lacks its slash is not that of another run.
        String root = "/run" + RUNS.incrementAndGet() + "-";
        ZxidOrder order = new ZxidOrder();
        try (ObservedServer expected = new ObservedServer(expectedPort, root, CLIENTS);
                ObservedServer actual = new ObservedServer(actualPort, root, CLIENTS)) {
            for (int i = 0; i < operations.size(); i++) {
                Observation left = expected.perform(operations.get(i));
                Observation right = actual.perform(operations.get(i));
                if (!left.equals(right, order)) {
                    return List.of(new Difference(operations.get(i).text(), "", left.toString(), right.toString()));
                }
            }
        }
        return List.of();
    }
}
