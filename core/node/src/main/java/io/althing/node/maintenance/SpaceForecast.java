package io.althing.node.maintenance;

import io.althing.node.Member;
import io.althing.node.StorageQuota;
import io.althing.node.environment.SerialScheduler;
import io.althing.node.metrics.NodeMetrics;
import io.althing.store.data.KeyspaceUsage;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/// Estimates when each feature and each disk of a member will be full, and publishes the times in
/// [NodeMetrics]. The samples are not stored, so a restarted member has no forecast at first. Used
/// on one thread only.
public final class SpaceForecast {
    /// The part of [GrowthSamples] for slow growth. It is longer than the time between two
    /// automatic compactions, which is up to 66 minutes.
    private static final Duration LONG_PART = Duration.ofMinutes(70);

    /// The part of [GrowthSamples] that detects a fast leak of current data in time.
    private static final Duration SHORT_PART = Duration.ofMinutes(5);

    /// The growth of a few minutes says nothing about a time beyond this one.
    private static final Duration SHORT_FORECAST_MAX = Duration.ofHours(4);

    private final CompactionPolicy compaction;
    private final Map<String, FeatureSamples> features = new TreeMap<>();
    private final Map<String, GrowthSamples> disks = new TreeMap<>();

    private record FeatureSamples(GrowthSamples counted, GrowthSamples live, GrowthSamples recentLive) {}

    SpaceForecast(CompactionPolicy compaction) {
        this.compaction = compaction;
    }

    /// Updates the forecast once a minute.
    ///
    /// @return takes the sample of a further minute at once, so that tests need not wait. Its
    ///     future completes when the metrics are updated
    public static Supplier<CompletableFuture<Void>> start(
            Member member, SerialScheduler scheduler, DiskSpaceMonitor.Volumes volumes, CompactionPolicy compaction) {
        var forecast = new SpaceForecast(compaction);
        Runnable sample = () -> forecast.sample(member, volumes);
        scheduleNext(scheduler, sample);
        return () -> CompletableFuture.runAsync(sample, scheduler);
    }

    private static void scheduleNext(SerialScheduler scheduler, Runnable sample) {
        scheduler.schedule(GrowthSamples.INTERVAL.toNanos(), () -> {
            scheduleNext(scheduler, sample);
            sample.run();
        });
    }

    private void sample(Member member, DiskSpaceMonitor.Volumes volumes) {
        NodeMetrics metrics = member.metrics();
        for (KeyspaceUsage usage : member.store().usage().all()) {
            double seconds =
                    update(usage, member.quota().bytesMax(usage, member.store().usage()));
            publish(metrics.featureSecondsUntilFull, usage.name(), seconds);
        }
        volumes.space().forEach(disk -> publish(metrics.diskSecondsUntilFull, disk.directory(), update(disk)));
    }

    private static void publish(Map<String, Long> times, String name, double seconds) {
        if (Double.isFinite(seconds)) {
            times.put(name, Math.round(seconds));
        } else {
            times.remove(name);
        }
    }

    /// Takes a sample of a feature, and returns the seconds until the feature reaches its quota.
    /// Returns infinity if the feature does not grow or has no quota.
    double update(KeyspaceUsage usage, long quotaBytes) {
        FeatureSamples samples = features.computeIfAbsent(
                usage.name(),
                _ -> new FeatureSamples(
                        new GrowthSamples(LONG_PART), new GrowthSamples(LONG_PART), new GrowthSamples(SHORT_PART)));
        samples.counted.add(StorageQuota.countedBytes(usage));
        samples.live.add(usage.liveBytes());
        samples.recentLive.add(usage.liveBytes());
        if (quotaBytes == 0) {
            return Double.POSITIVE_INFINITY;
        }
        long freeBytes = quotaBytes - StorageQuota.countedBytes(usage);
        double seconds = secondsUntilFull(freeBytes, samples.counted);
        if (compaction instanceof CompactionPolicy.Periodic(var retention)
                && seconds > retention.plus(LONG_PART).toSeconds()) {
            // The old versions stop growing before then, because the compaction catches up with them.
            seconds = secondsUntilFull(freeBytes, samples.live);
        }
        double soon = secondsUntilFull(freeBytes, samples.recentLive);
        return soon <= SHORT_FORECAST_MAX.toSeconds() ? Math.min(soon, seconds) : seconds;
    }

    /// Takes a sample of a disk, and returns the seconds until only its reserve is free. Returns
    /// infinity if the free space does not shrink.
    double update(DiskSpaceMonitor.DiskSpace disk) {
        GrowthSamples samples = disks.computeIfAbsent(disk.directory(), _ -> new GrowthSamples(LONG_PART));
        samples.add(disk.totalBytes() - disk.freeBytes());
        return secondsUntilFull(disk.freeBytes() - disk.budget().reserveBytes(), samples);
    }

    private static double secondsUntilFull(long freeBytes, GrowthSamples samples) {
        double rate = samples.bytesPerSecond();
        return rate == 0 ? Double.POSITIVE_INFINITY : Math.max(0, freeBytes) / rate;
    }
}
