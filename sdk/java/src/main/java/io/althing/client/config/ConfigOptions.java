package io.althing.client.config;

import io.althing.api.v1.ConfigClient;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// How a program describes itself, which decides about canaries, and how it starts without the
/// cluster.
///
/// @param client name of this instance, the same after a restart; shown to operators with the
///     release that the instance has
/// @param zone data centre or availability zone; empty for none. The configuration of a cluster
///     with this name is preferred to that of the cluster `default`
/// @param labels canaries can be for certain labels
/// @param snapshots folder for a file with the last accepted configuration, which is used if the
///     cluster does not respond at the start; null for none
/// @param snapshotSecret from which the key is derived that encrypts and signs these files. With an
///     empty one, only the permissions of the folder protect them
/// @param snapshotAfter how long a start waits for the cluster before it uses the file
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

    /// The name of this machine or container, no zone, no labels, no snapshots.
    public static ConfigOptions defaults() {
        return new ConfigOptions(hostName(), "", List.of(), null, "", SNAPSHOT_AFTER);
    }

    private static String hostName() {
        String variable = System.getenv("HOSTNAME");
        if (variable != null && !variable.isEmpty()) {
            return variable;
        }
        try {
            return InetAddress.getLocalHost().getHostName();
        } catch (UnknownHostException e) {
            return "";
        }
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

    /// @param secret empty for none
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
