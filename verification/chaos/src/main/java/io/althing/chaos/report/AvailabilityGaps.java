package io.althing.chaos.report;

import io.althing.chaos.fault.FaultKind;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// Summarizes how long the faults of one kind prevented successful writes. `slowMillis` is the 99th
/// percentile, and `termsMax` is the most new terms during one fault.
public record AvailabilityGaps(long count, long medianMillis, long slowMillis, long longestMillis, long termsMax) {
    /// Returns the summary for each kind of fault. Faults that overlapped with another fault are
    /// left out.
    public static Map<FaultKind, AvailabilityGaps> byKind(List<RunTimeline.FaultRecord> faultRecords) {
        return faultRecords.stream()
                .filter(each -> !each.isOverlapped())
                .collect(Collectors.groupingBy(
                        RunTimeline.FaultRecord::kind,
                        TreeMap::new,
                        Collectors.collectingAndThen(Collectors.toList(), AvailabilityGaps::of)));
    }

    private static AvailabilityGaps of(List<RunTimeline.FaultRecord> its) {
        long[] sorted = its.stream()
                .mapToLong(RunTimeline.FaultRecord::gapMillis)
                .sorted()
                .toArray();
        return new AvailabilityGaps(
                sorted.length,
                at(sorted, 0.5),
                at(sorted, 0.99),
                sorted[sorted.length - 1],
                its.stream().mapToLong(RunTimeline.FaultRecord::terms).max().orElse(0));
    }

    /// Returns a percentile of the sorted values by the nearest-rank method. `share` is 0.99 for
    /// the 99th percentile.
    private static long at(long[] sorted, double share) {
        return sorted[Math.max(0, (int) Math.ceil(share * sorted.length) - 1)];
    }
}
