package io.althing.bench.harness;

import java.io.IOException;

/// Collects the figures of turns, and presents them.
public interface BenchReport {
    void add(String load, String system, Figures figures) throws IOException;

    String markdown() throws IOException;
}
