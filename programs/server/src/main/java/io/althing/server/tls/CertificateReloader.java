package io.althing.server.tls;

import io.althing.store.engine.FileErrors;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Keeps the TLS contexts up to date with the certificate files. Changed files are read again. If
/// the new files are invalid, the previous contexts stay in use.
final class CertificateReloader {
    private static final System.Logger LOG = System.getLogger(CertificateReloader.class.getName());

    /// The identity, size and modification time of a file. Comparing two states detects whether the
    /// file was replaced or modified.
    private record FileState(@Nullable Object file, long sizeBytes, long modifiedNanos) {}

    private final TlsOptions options;
    private final ConnectionKind connectionKind;
    private List<FileState> fileStates;
    private volatile TlsContexts latest;

    private CertificateReloader(
            TlsOptions options, ConnectionKind connectionKind, List<FileState> fileStates, TlsContexts latest) {
        this.options = options;
        this.connectionKind = connectionKind;
        this.fileStates = fileStates;
        this.latest = latest;
    }

    static CertificateReloader start(TlsOptions options, ConnectionKind connectionKind) throws IOException {
        // Record the states before reading the files, so that a change during the read is detected later.
        List<FileState> fileStates = fileStates(options);
        return new CertificateReloader(options, connectionKind, fileStates, TlsContexts.read(options, connectionKind));
    }

    /// Returns the most recent valid contexts, without accessing the disk.
    TlsContexts latest() {
        return latest;
    }

    /// Reloads the files if they have changed, and returns the most recent valid contexts.
    synchronized TlsContexts reloadIfChanged() {
        List<FileState> now = fileStates(options);
        if (now.equals(fileStates)) {
            return latest;
        }
        fileStates = now;
        try {
            latest = TlsContexts.read(options, connectionKind);
            LOG.log(System.Logger.Level.INFO, "event=certificates_reloaded side={0}", connectionKind.label);
        } catch (IOException e) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "event=certificates_unusable side={0} reason=\"{1}\" note=\"the previous ones stay in use\"",
                    connectionKind.label,
                    FileErrors.explain(e));
        }
        return latest;
    }

    private static List<FileState> fileStates(TlsOptions options) {
        List<@Nullable Path> files = new ArrayList<>(List.of(
                options.own().certificate(),
                options.own().key(),
                options.dialling().certificate(),
                options.dialling().key()));
        if (options.trust() != null) {
            files.add(options.trust().authorities());
            files.add(options.trust().revoked());
        }
        return files.stream()
                .filter(Objects::nonNull)
                .map(CertificateReloader::fileState)
                .toList();
    }

    private static FileState fileState(Path file) {
        try {
            BasicFileAttributes attributes = Files.readAttributes(file, BasicFileAttributes.class);
            return new FileState(
                    attributes.fileKey(),
                    attributes.size(),
                    attributes.lastModifiedTime().to(TimeUnit.NANOSECONDS));
        } catch (IOException _) {
            return new FileState(null, -1, 0);
        }
    }
}
