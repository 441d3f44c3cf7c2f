package io.althing.server.telemetry;

import io.althing.node.metrics.ArchiveMetrics;
import io.althing.platform.metrics.MetricsSource;
import io.althing.platform.metrics.PrometheusText;
import java.util.function.BooleanSupplier;

/// Writes the metrics of this member's backups. Writes nothing if no backup is configured.
///
/// @param isExpected false while the cluster is a standby, which writes no backup
public record BackupMetrics(ArchiveMetrics backup, BooleanSupplier isExpected) implements MetricsSource {
    private static final double MILLIS = 1000;

    @Override
    public void writeMetrics(PrometheusText out) {
        if (!backup.isOn || !isExpected.getAsBoolean()) {
            return;
        }
        out.gauge(
                        "althing_backup_last_success_timestamp_seconds",
                        "The newest moment that the backup can restore; 0 for none, and at followers.")
                .sample(backup.lastSuccessMillis / MILLIS);
        out.gauge(
                        "althing_backup_last_full_timestamp_seconds",
                        "When the newest full copy that this member knows of was taken; 0 for never.")
                .sample(backup.lastFullBackupMillis / MILLIS);
        out.gauge(
                        "althing_backup_archived_index",
                        "Index of the last log entry in the backup, as far as this member knows.")
                .sample(backup.archivedIndex);
        out.gauge("althing_backup_encrypted", "1 if this member encrypts the backup, 0 if it has no master key.")
                .sample(backup.isEncrypted ? 1 : 0);
        out.gauge("althing_backup_failing", "1 from a failure to read or write the backup until the next success.")
                .sample(backup.isFailing ? 1 : 0);
        out.gauge(
                        "althing_backup_stopped",
                        "1 if this leader makes no backups, because the backup has another history.")
                .sample(backup.isStopped ? 1 : 0);
        out.gauge("althing_backup_unseen", "1 if the leader's latest uploads are not in this follower's --backup-to.")
                .sample(backup.isUnseen ? 1 : 0);
        out.counter(
                        "althing_backup_failures_total",
                        "Failed attempts of this member to read, write or clean up the backup.")
                .sample(backup.failures.sum());
        out.counter("althing_backup_bytes_total", "Bytes written to the backup by this member.")
                .sample(backup.bytes.sum());
        out.counter("althing_backup_segments_total", "Segments of the log that this member has uploaded.")
                .sample(backup.segments.sum());
        out.counter("althing_backup_fulls_total", "Full copies that this member has uploaded.")
                .sample(backup.fullBackups.sum());
    }
}
