package io.althing.example.transfer.run;

import java.util.BitSet;

/// Tracks which transactions the application has reported as finished.
final class Progress {
    private final int all;
    private final BitSet over = new BitSet();

    Progress(int all) {
        this.all = all;
    }

    /// Marks a transaction as finished.
    ///
    /// @param line a line of the application's output, which holds the number of the transaction
    synchronized void finished(String line) {
        over.set(Integer.parseInt(line));
    }

    synchronized int firstMissing() {
        return over.nextClearBit(0);
    }

    synchronized int count() {
        return over.cardinality();
    }

    synchronized boolean isComplete() {
        return over.cardinality() == all;
    }
}
