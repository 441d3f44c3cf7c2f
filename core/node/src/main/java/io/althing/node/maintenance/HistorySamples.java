package io.althing.node.maintenance;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.althing.store.data.KeyspaceUsage;
import io.althing.store.module.HistoryPolicy;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.List;

/// Remembers how the history of one keyspace has grown, and finds the revision up to which it must
/// be compacted to meet its policy. Not thread-safe.
final class HistorySamples {
    /// The history is compacted in about this many parts.
    private static final int PARTS = 8;

    /// A full feature keeps this fraction of its quota as history, so that its watchers keep
    /// working.
    private static final int QUOTA_DIVISOR_MIN = 16;

    /// @param supersededBytes see [KeyspaceUsage#everSupersededBytes]
    private record Sample(long nanos, long revision, long supersededBytes) {}

    private final HistoryPolicy policy;
    private final ArrayDeque<Sample> samples = new ArrayDeque<>();

    HistorySamples(HistoryPolicy policy) {
        this.policy = policy;
    }

    /// Returns one line for each sample, which [#restore] can read in another process.
    ///
    /// @param nowMillis the time of the wall clock that corresponds to `nowNanos`
    List<String> lines(long nowNanos, long nowMillis) {
        return samples.stream()
                .map(sample -> nowMillis - NANOSECONDS.toMillis(nowNanos - sample.nanos) + " " + sample.revision + " "
                        + sample.supersededBytes)
                .toList();
    }

    /// Adds the sample of one of the [#lines].
    ///
    /// @throws IllegalArgumentException if the line is damaged
    void restore(String line, long nowNanos, long nowMillis) {
        long[] numbers =
                Arrays.stream(line.split(" ")).mapToLong(Long::parseLong).toArray();
        if (numbers.length != 3) {
            throw new IllegalArgumentException("a sample must have three numbers: " + line);
        }
        long ageMillis =
                Math.clamp(nowMillis - numbers[0], 0, policy.retention().toMillis());
        samples.add(new Sample(nowNanos - MILLISECONDS.toNanos(ageMillis), numbers[1], numbers[2]));
    }

    /// Drops the samples that a compaction has made useless.
    void forgetUpTo(long compactedRevision) {
        samples.removeIf(sample -> sample.revision <= compactedRevision);
    }

    /// Returns the revision up to which the keyspace should be compacted, or 0 if it has nothing
    /// that is old enough. The changes since the previous call are always kept.
    ///
    /// @param revision the revision of the last change in the keyspace
    /// @param quotaBytes the quota of the keyspace, or 0 for none
    /// @param guaranteed the age up to which only the quota shortens a long history
    long update(long nowNanos, long revision, KeyspaceUsage usage, long quotaBytes, Duration guaranteed) {
        long guaranteedNanos = policy.isChargedToUsers() ? 0 : guaranteed.toNanos();
        long freeBytes = freeBytes(usage, quotaBytes);
        long bytesMax =
                Math.min(freeBytes, guaranteedNanos == 0 ? policy.bytesMax() : policy.bytesMaxWithTeams(quotaBytes));
        long retentionNanos = policy.retention().toNanos();
        long supersededBytes = usage.everSupersededBytes();
        long removedBytes = supersededBytes - usage.oldBytes();
        samples.removeIf(sample -> sample.supersededBytes <= removedBytes);
        Sample due = null;
        long keptBytes = usage.oldBytes();
        for (Sample sample : samples) {
            // After a restart, a restored sample is ahead of the store until the log has been applied again.
            if (sample.revision > revision) {
                break;
            }
            long ageNanos = nowNanos - sample.nanos;
            if (keptBytes > (ageNanos < guaranteedNanos ? freeBytes : bytesMax) || ageNanos >= retentionNanos) {
                due = sample;
                keptBytes = supersededBytes - sample.supersededBytes;
            }
        }
        // Drop the samples before the due one, so that they cannot pile up while no compaction succeeds.
        while (due != null && !samples.element().equals(due)) {
            samples.remove();
        }
        Sample last = samples.peekLast();
        long newBytes = supersededBytes - (last == null ? removedBytes : last.supersededBytes);
        if (newBytes > 0
                && (last == null || newBytes >= bytesMax / PARTS || nowNanos - last.nanos >= retentionNanos / PARTS)) {
            samples.add(new Sample(nowNanos, revision, supersededBytes));
        }
        return due == null ? 0 : due.revision;
    }

    /// Returns how many bytes of old versions fit into the quota. They give way to the current data.
    private static long freeBytes(KeyspaceUsage usage, long quotaBytes) {
        return quotaBytes == 0
                ? Long.MAX_VALUE
                : Math.max(quotaBytes - usage.liveBytes(), quotaBytes / QUOTA_DIVISOR_MIN);
    }
}
