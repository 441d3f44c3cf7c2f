package io.althing.server.config;

import io.althing.backup.storage.StorageLocation;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The source that a standby follows.
public sealed interface StandbyOptions {

    /// Returns the source as the operator has named it.
    String name();

    /// A running cluster.
    ///
    /// @param user empty if the standby does not log in with a password
    record OfCluster(
            String name,
            List<URI> endpoints,
            String user,
            @Nullable Path passwordFile,
            @Nullable Path authorities,
            @Nullable Path certificate,
            @Nullable Path key)
            implements StandbyOptions {}

    /// The backup of a cluster.
    ///
    /// @param clusterId the cluster to follow; 0 if the operator has chosen none
    record OfBackup(String name, StorageLocation location, long clusterId) implements StandbyOptions {}

    /// Parses the settings. Returns null if `--standby-of` is missing or invalid.
    static @Nullable StandbyOptions of(Settings settings, boolean isPlaintextAllowed, ConfigErrors errors) {
        String source = settings.value(Setting.STANDBY_OF).strip();
        boolean isCluster = source.startsWith("http://") || source.startsWith("https://");
        if (!isCluster) {
            refuse(
                    settings,
                    errors,
                    "the URLs of a cluster",
                    Setting.STANDBY_USER,
                    Setting.STANDBY_PASSWORD_FILE,
                    Setting.STANDBY_TRUSTED_CA_FILE,
                    Setting.STANDBY_CERT_FILE,
                    Setting.STANDBY_KEY_FILE);
        }
        if (isCluster || source.isEmpty()) {
            refuse(
                    settings,
                    errors,
                    "a backup",
                    Setting.STANDBY_CLUSTER,
                    Setting.STANDBY_S3_ENDPOINT,
                    Setting.STANDBY_S3_REGION);
        }
        if (source.isEmpty()) {
            return null;
        }
        try {
            return isCluster
                    ? ofCluster(source, settings, isPlaintextAllowed, errors)
                    : ofBackup(source, settings, isPlaintextAllowed, errors);
        } catch (IllegalArgumentException e) {
            errors.add(
                    e.getCause() instanceof InvalidPathException invalid
                            ? Settings.invalidPath(Setting.STANDBY_OF, invalid)
                            : "--standby-of is " + e.getMessage());
            return null;
        }
    }

    private static void refuse(Settings settings, ConfigErrors errors, String needed, Setting... flags) {
        for (Setting each : flags) {
            if (!settings.value(each).isEmpty()) {
                errors.add("--" + each.flag + " has no effect unless --standby-of names " + needed);
            }
        }
    }

    private static OfCluster ofCluster(
            String source, Settings settings, boolean isPlaintextAllowed, ConfigErrors errors) {
        List<URI> endpoints = new ArrayList<>();
        for (String text : source.split(",", -1)) {
            if (!text.strip().matches("https?://[^/@\\s]+:\\d{1,5}/?")
                    || URI.create(text.strip()).getHost() == null) {
                throw new IllegalArgumentException("a list with an item that is not https://host:port");
            }
            URI endpoint = URI.create(text.strip().replaceFirst("/$", ""));
            boolean isLocal = endpoint.getHost().matches("localhost|127\\..*|\\[::1]");
            if (endpoint.getScheme().equals("http") && !isLocal && !isPlaintextAllowed) {
                errors.add("--standby-of has " + endpoint
                        + ", so others on the network could read all data: use https, or give"
                        + " --allow-plaintext on a trusted network");
            }
            endpoints.add(endpoint);
        }
        together(settings, errors, Setting.STANDBY_USER, Setting.STANDBY_PASSWORD_FILE);
        together(settings, errors, Setting.STANDBY_CERT_FILE, Setting.STANDBY_KEY_FILE);
        return new OfCluster(
                source,
                List.copyOf(endpoints),
                settings.value(Setting.STANDBY_USER),
                file(settings, errors, Setting.STANDBY_PASSWORD_FILE),
                file(settings, errors, Setting.STANDBY_TRUSTED_CA_FILE),
                file(settings, errors, Setting.STANDBY_CERT_FILE),
                file(settings, errors, Setting.STANDBY_KEY_FILE));
    }

    private static void together(Settings settings, ConfigErrors errors, Setting one, Setting other) {
        if (settings.value(one).isEmpty() != settings.value(other).isEmpty()) {
            errors.add("--" + one.flag + " and --" + other.flag + " belong together: give both");
        }
    }

    private static @Nullable Path file(Settings settings, ConfigErrors errors, Setting setting) {
        String name = settings.value(setting);
        Path file = name.isEmpty() ? null : errors.parseOrNull(() -> Settings.path(setting, name));
        if (file != null && !Files.isReadable(file)) {
            errors.add("--" + setting.flag + " names " + name + ", which cannot be read");
        }
        return file;
    }

    private static OfBackup ofBackup(
            String source, Settings settings, boolean isPlaintextAllowed, ConfigErrors errors) {
        if (source.matches("[\\w.-]+:\\d+(,.*)?")) {
            throw new IllegalArgumentException("an address without a scheme: write https://host:port");
        }
        var location = StorageLocation.of(
                source, settings.value(Setting.STANDBY_S3_ENDPOINT), settings.value(Setting.STANDBY_S3_REGION));
        if (location.isUnencrypted() && !isPlaintextAllowed) {
            errors.add("--standby-s3-endpoint is not https and not on this machine: give --allow-plaintext on a"
                    + " trusted network");
        }
        String cluster = settings.value(Setting.STANDBY_CLUSTER);
        if (!cluster.matches("[0-9a-f]{0,16}")) {
            errors.add("--standby-cluster must be an id that `ctl backup list` shows, not " + cluster);
            return new OfBackup(source, location, 0);
        }
        return new OfBackup(source, location, cluster.isEmpty() ? 0 : Long.parseUnsignedLong(cluster, 16));
    }
}
