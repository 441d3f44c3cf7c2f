package io.althing.bench.harness;

/// Work that is measured on a cluster.
public interface Load {
    /// Does the work, and adds its figures to the turn.
    void run(Turn turn) throws Exception;
}
