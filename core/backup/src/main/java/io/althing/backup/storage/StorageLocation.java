package io.althing.backup.storage;

import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The location of backups: a directory, or `s3://bucket/prefix`.
///
/// @param bucket the name of the bucket; null for a directory
/// @param path the path of the directory, or the prefix in the bucket. A prefix is empty or ends
///     with a slash
/// @param endpoint the URL of an S3-compatible service; null for AWS
/// @param region null for the SDK's default
public record StorageLocation(
        @Nullable String bucket,
        String path,
        @Nullable URI endpoint,
        @Nullable String region) {
    private static final Pattern BUCKET = Pattern.compile("s3://([A-Za-z0-9][A-Za-z0-9._-]{1,254})(?:/(.*))?");
    private static final Pattern SCHEME = Pattern.compile("[A-Za-z][A-Za-z0-9+.-]*://.*");

    /// Parses a location.
    ///
    /// @param text a directory, or `s3://bucket/prefix`
    /// @param endpoint a URL such as `https://host:port`; null or empty for none
    /// @param region null or empty for none
    /// @throws IllegalArgumentException if the location is invalid; the message is one line
    public static StorageLocation of(String text, @Nullable String endpoint, @Nullable String region) {
        String given = text.trim();
        Matcher found = BUCKET.matcher(given);
        if (found.matches()) {
            String prefix = found.group(2) == null ? "" : found.group(2).replaceAll("^/+|/+$", "");
            return new StorageLocation(
                    found.group(1),
                    prefix.isEmpty() ? "" : prefix + "/",
                    endpoint == null || endpoint.isEmpty() ? null : endpoint(endpoint),
                    region == null || region.isEmpty() ? null : region);
        }
        if (given.isEmpty() || SCHEME.matcher(given).matches()) {
            throw new IllegalArgumentException("\"" + given + "\" where a directory or s3://bucket/prefix is expected");
        }
        if (endpoint != null && !endpoint.isEmpty() || region != null && !region.isEmpty()) {
            throw new IllegalArgumentException(
                    "an endpoint or a region, which only s3://bucket/prefix has, not " + given);
        }
        try {
            return new StorageLocation(null, Path.of(given).toString(), null, null);
        } catch (InvalidPathException e) {
            throw new IllegalArgumentException("\"" + given + "\", which is no path: " + e.getReason(), e);
        }
    }

    private static URI endpoint(String text) {
        try {
            URI uri = new URI(text);
            if (uri.getHost() != null && ("http".equals(uri.getScheme()) || "https".equals(uri.getScheme()))) {
                return uri;
            }
        } catch (URISyntaxException _) {
            // Reported below.
        }
        throw new IllegalArgumentException("the endpoint \"" + text + "\" where https://host:port is expected");
    }

    /// Whether data would be sent over the network without encryption.
    public boolean isUnencrypted() {
        return endpoint != null
                && "http".equals(endpoint.getScheme())
                && !endpoint.getHost().matches("localhost|127\\..*|\\[::1]");
    }

    /// Opens the storage without connecting to it.
    public BackupStorage open() throws IOException {
        return bucket == null ? new DirectoryStorage(Path.of(path)) : S3Storage.open(bucket, path, endpoint, region);
    }
}
