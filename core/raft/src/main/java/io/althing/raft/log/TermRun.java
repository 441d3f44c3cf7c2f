package io.althing.raft.log;

import java.util.List;

/// Consecutive entries of one term, from `firstIndex` to the start of the next run. A log has only
/// a few runs.
public record TermRun(long firstIndex, long term) {
    /// Returns the term of the entry at `index` in a log with the given start and runs. The index
    /// must not be before `start`.
    public static long termAt(SnapshotMetadata start, List<TermRun> runs, long index) {
        long term = start.position().term();
        for (TermRun run : runs) {
            if (run.firstIndex() <= index) {
                term = run.term();
            }
        }
        return term;
    }
}
