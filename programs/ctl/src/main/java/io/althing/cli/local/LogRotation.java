package io.althing.cli.local;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;

/// Limits the log files of a cluster on this machine.
final class LogRotation {
    static final long BYTES_MAX = 16 << 20;

    private LogRotation() {}

    /// If a log is larger than [#BYTES_MAX], moves its text to `NAME.1`, which is replaced. The log
    /// is copied and truncated instead of renamed, because its process keeps appending to it. Lines
    /// that are written between these two steps are lost.
    static void rotate(Path log) {
        if (log.toFile().length() <= BYTES_MAX) {
            return;
        }
        try (FileChannel file = FileChannel.open(log, StandardOpenOption.WRITE)) {
            Files.copy(log, log.resolveSibling(log.getFileName() + ".1"), StandardCopyOption.REPLACE_EXISTING);
            file.truncate(0);
        } catch (IOException _) {
            // The log is unchanged, and the next call tries again. A long log must not stop the cluster.
        }
    }
}
