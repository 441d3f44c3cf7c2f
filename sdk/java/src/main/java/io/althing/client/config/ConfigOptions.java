package io.althing.client.config;

import io.althing.api.mapping.LocalProcess;
import io.althing.api.v1.ConfigClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The options of a configuration subscription. They describe this instance, which determines the
/// canaries that it receives, and let it start while the cluster is down.
///
/// @param client the name of this instance, which should survive restarts. Operators see it next to
///     the release that the instance uses.
/// @param zone the data centre or availability zone; empty for none. The configuration of the
///     [ConfigName#cluster()] with this name takes precedence over that of `default`.
/// @param labels the labels by which a canary can select this instance
/// @param snapshots the folder in which the last accepted configuration is saved; null to save
///     nothing. The saved file is used if the cluster does not respond at startup.
/// @param snapshotSecret the secret from which the key that encrypts and signs the saved files is
///     derived. If it is empty, only file permissions protect the files.
/// @param snapshotAfter how long to wait for the cluster at startup before using the saved file
public record ConfigOptions(
        String client,
        String zone,
        List<String> labels,
        @Nullable Path snapshots,
        String snapshotSecret,
        Duration snapshotAfter) {
    private static final Duration SNAPSHOT_AFTER = Duration.ofSeconds(3);

    public ConfigOptions {
        labels = List.copyOf(labels);
        if (snapshotAfter.isNegative()) {
            throw new IllegalArgumentException("the time to wait must not be negative: " + snapshotAfter);
        }
    }

    /// Returns options with the host name as the client's name, and without a zone, labels or
    /// snapshots.
    public static ConfigOptions defaults() {
        return new ConfigOptions(LocalProcess.host(), "", List.of(), null, "", SNAPSHOT_AFTER);
    }

    public ConfigOptions client(String other) {
        return new ConfigOptions(other, zone, labels, snapshots, snapshotSecret, snapshotAfter);
    }

    public ConfigOptions zone(String other) {
        return new ConfigOptions(client, other, labels, snapshots, snapshotSecret, snapshotAfter);
    }

    public ConfigOptions labels(String... others) {
        return new ConfigOptions(client, zone, List.of(others), snapshots, snapshotSecret, snapshotAfter);
    }

    /// Returns options that save the last accepted configuration in a folder.
    ///
    /// @param secret the secret that encrypts the saved files; if empty, only file permissions
    ///     protect them
    public ConfigOptions snapshots(Path folder, String secret) {
        return new ConfigOptions(client, zone, labels, folder, secret, snapshotAfter);
    }

    public ConfigOptions snapshotAfter(Duration other) {
        return new ConfigOptions(client, zone, labels, snapshots, snapshotSecret, other);
    }

    ConfigClient toWire() {
        return ConfigClient.newBuilder()
                .setId(client)
                .setZone(zone)
                .addAllLabels(labels)
                .build();
    }

    /// Omits the secret.
    @Override
    public String toString() {
        return "ConfigOptions[client=" + client + ", zone=" + zone + ", labels=" + labels + ", snapshots=" + snapshots
                + "]";
    }
}
