package io.althing.server.config;

import io.althing.backup.BackupPolicy;
import io.althing.backup.storage.StorageLocation;
import io.althing.platform.settings.GoDuration;
import java.nio.file.InvalidPathException;
import java.time.Duration;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The options for automatic backups: where a member stores the backups of its cluster, how often,
/// and for how long.
public record BackupOptions(StorageLocation location, BackupPolicy policy) {
    private static final Pattern DAYS = Pattern.compile("(\\d{1,5})d(.*)");
    private static final Duration INTERVAL_MIN = Duration.ofMillis(100);
    private static final Duration INTERVAL_MAX = Duration.ofDays(1);
    private static final Duration FULL_INTERVAL_MAX = Duration.ofDays(365);

    /// Parses the backup settings. Returns null if no backup is configured or `--backup-to` is
    /// invalid.
    static @Nullable BackupOptions of(Settings settings, boolean isPlaintextAllowed, ConfigErrors configErrors) {
        if (settings.value(Setting.BACKUP_TO).isEmpty()) {
            for (Setting each : List.of(
                    Setting.BACKUP_INTERVAL,
                    Setting.BACKUP_FULL_INTERVAL,
                    Setting.BACKUP_RETENTION,
                    Setting.BACKUP_S3_ENDPOINT,
                    Setting.BACKUP_S3_REGION)) {
                if (settings.isGiven(each)) {
                    configErrors.add("--" + each.flag + " has no effect without --backup-to: give a directory"
                            + " or s3://bucket/prefix there");
                }
            }
            return null;
        }
        StorageLocation location;
        try {
            location = StorageLocation.of(
                    settings.value(Setting.BACKUP_TO),
                    settings.value(Setting.BACKUP_S3_ENDPOINT),
                    settings.value(Setting.BACKUP_S3_REGION));
        } catch (IllegalArgumentException e) {
            configErrors.add(
                    e.getCause() instanceof InvalidPathException invalid
                            ? Settings.invalidPath(Setting.BACKUP_TO, invalid)
                            : "--backup-to is " + e.getMessage());
            return null;
        }
        if (location.isUnencrypted() && !isPlaintextAllowed) {
            configErrors.add("--backup-s3-endpoint is not https and not on this machine: others on the network"
                    + " could read all data; give --allow-plaintext on a trusted network");
        }
        Duration interval = duration(settings, Setting.BACKUP_INTERVAL, INTERVAL_MIN, INTERVAL_MAX, configErrors);
        return new BackupOptions(
                location,
                new BackupPolicy(
                        interval,
                        duration(settings, Setting.BACKUP_FULL_INTERVAL, interval, FULL_INTERVAL_MAX, configErrors),
                        duration(
                                settings,
                                Setting.BACKUP_RETENTION,
                                Duration.ZERO,
                                Duration.ofDays(36_500),
                                configErrors)));
    }

    /// Parses a setting that may be given in days, and reports a value that is not valid.
    static Duration duration(
            Settings settings, Setting setting, Duration min, Duration max, ConfigErrors configErrors) {
        String value = settings.value(setting);
        try {
            Duration duration = parse(value);
            if (duration.compareTo(min) >= 0 && duration.compareTo(max) <= 0) {
                return duration;
            }
            configErrors.add("--" + setting.flag + " must be from "
                    + (min.toDays() > 0 ? min.toDays() + "d" : min.toMillis() + "ms") + " to " + max.toDays()
                    + "d, not " + value);
        } catch (NumberFormatException e) {
            configErrors.add("--" + setting.flag + " must be a duration such as 7d, 24h or 10s, not " + value);
        }
        return min;
    }

    /// Parses a duration in Go's format that may begin with a number of days, such as `7d` or
    /// `1d12h`.
    private static Duration parse(String text) {
        Matcher days = DAYS.matcher(text);
        if (!days.matches()) {
            return GoDuration.parse(text);
        }
        Duration rest = days.group(2).isEmpty() ? Duration.ZERO : GoDuration.parse(days.group(2));
        return Duration.ofDays(Long.parseLong(days.group(1))).plus(rest);
    }
}
