package io.althing.bench.harness;

/// Collects the figures of turns, and presents them.
public interface BenchReport {
    void add(String load, String system, Figures figures);

    String markdown();
}
