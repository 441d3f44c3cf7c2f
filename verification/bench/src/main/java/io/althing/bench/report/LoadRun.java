package io.althing.bench.report;

import io.althing.bench.load.LoadProfile;
import io.althing.bench.load.LoadResult;
import io.althing.bench.system.ProcessUsage;

/// One run of one system with one load.
///
/// @param processUsage the resources that all members used during the measurement
/// @param stolen the fraction of CPU time that the host gave to other virtual machines
public record LoadRun(
        String system,
        int members,
        LoadProfile loadProfile,
        LoadResult loadResult,
        ProcessUsage processUsage,
        double stolen) {}
