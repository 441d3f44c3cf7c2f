package io.althing.server.telemetry;

import io.althing.node.Member;
import io.althing.node.StorageQuota;
import io.althing.platform.metrics.MetricsSource;
import io.althing.platform.metrics.PrometheusText;
import io.althing.store.data.KeyspaceUsage;
import java.util.List;

/// Writes how much space each feature uses, and when the features and the disks will be full.
/// `ctl doctor`, the console and the alerts all rely on these metrics.
public record SpaceMetrics(Member member) implements MetricsSource {
    private static final String FEATURE = "feature";

    @Override
    public void writeMetrics(PrometheusText out) {
        List<KeyspaceUsage> all = member.store().usage().all();
        StorageQuota quota = member.quota();
        List<KeyspaceUsage> limited = all.stream()
                .filter(usage -> quota.bytesMax(usage, member.store().usage()) > 0)
                .toList();
        out.gauge("althing_feature_stored_bytes", "Current data of each feature.");
        all.forEach(usage -> out.sample(usage.liveBytes(), FEATURE, usage.name()));
        out.gauge("althing_feature_old_bytes", "Old versions of each feature that are not deleted yet.");
        all.forEach(usage -> out.sample(usage.oldBytes(), FEATURE, usage.name()));
        out.gauge("althing_feature_rows", "Current keys or rows of each feature.");
        all.forEach(usage -> out.sample(usage.rows(), FEATURE, usage.name()));
        long auditBytesMax = quota.auditBytesMax();
        out.gauge("althing_feature_quota_bytes", "Quota of each feature that has one.");
        limited.forEach(usage -> out.sample(quota.bytesMax(usage, member.store().usage()), FEATURE, usage.name()));
        if (auditBytesMax > 0) {
            out.sample(auditBytesMax, FEATURE, StorageQuota.AUDIT);
        }
        out.gauge("althing_feature_quota_used_bytes", "Bytes that count against the quota of each feature.");
        limited.forEach(usage -> out.sample(StorageQuota.countedBytes(usage), FEATURE, usage.name()));
        if (auditBytesMax > 0) {
            out.sample(member.store().usage().auditBytes(), FEATURE, StorageQuota.AUDIT);
        }
        out.gauge("althing_feature_until_full_seconds", "Time until a growing feature reaches its quota.");
        member.metrics().featureSecondsUntilFull.forEach((name, seconds) -> out.sample((long) seconds, FEATURE, name));
        out.gauge("althing_disk_until_full_seconds", "Time until only the reserve of a filling disk is free.");
        member.metrics().diskSecondsUntilFull.forEach((name, seconds) -> out.sample((long) seconds, "directory", name));
    }
}
