package io.althing.bench.harness;

import java.util.List;

/// A load with all that is needed to run it by its name.
///
/// @param protocols names as in `--protocols`, or [BenchCluster#SDK]
/// @param peers the other systems that can serve the load; the first one is the default
/// @param defaults the settings in which the load differs from the general defaults
public record Benchmark(
        String name,
        String description,
        List<String> protocols,
        List<String> peers,
        LoadSettings defaults,
        Load load) {}
