package io.althing.node.metrics;

import java.util.concurrent.atomic.LongAdder;

/// The metrics of a member's backups. They stay zero if backups are not configured.
public final class ArchiveMetrics {
    public final LongAdder failures = new LongAdder();

    /// Bytes written to the backup storage.
    public final LongAdder bytes = new LongAdder();

    public final LongAdder segments = new LongAdder();
    public final LongAdder fullBackups = new LongAdder();

    /// The last archived log index that this member knows of.
    public volatile long archivedIndex;

    /// The newest moment that the backup can restore, in wall-clock milliseconds. It is 0 if this
    /// member is not the leader, or has found nothing that can be restored.
    public volatile long lastSuccessMillis;

    /// When the last full backup that this member knows of was made, in wall-clock milliseconds; 0
    /// for never.
    public volatile long lastFullBackupMillis;

    /// Whether this member has a master key with which it encrypts the backup.
    public volatile boolean isEncrypted;

    /// Whether an attempt to read or write the backup has failed, and none has succeeded since.
    public volatile boolean isFailing;

    /// Whether this leader adds nothing to the backup, because the backup has another history.
    public volatile boolean isStopped;

    /// Whether this follower's storage lacks entries that the leader should have uploaded by now.
    public volatile boolean isUnseen;

    public volatile boolean isOn;
}
