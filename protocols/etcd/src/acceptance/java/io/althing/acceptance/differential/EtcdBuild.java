package io.althing.acceptance.differential;

import static org.junit.jupiter.api.Assumptions.abort;

import io.althing.testkit.peer.GoBuild;
import io.althing.testkit.process.ForeignPrograms;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/// A current etcd, built from `verification/bench/peers/etcd36` when its source has changed, as
/// distributions have older versions.
final class EtcdBuild {
    private static final Path SOURCE = Path.of("../bench/peers/etcd36");
    private static final Path PROGRAM = Path.of("target/etcd36");
    private static final Path LOCK = Path.of("target/etcd36.lock");

    /// Why the build failed in this JVM. Another attempt would take minutes again.
    private static String failure = "";

    private EtcdBuild() {}

    /// Returns the program; skips the test if it cannot be built.
    static synchronized Path program() throws IOException {
        ForeignPrograms.find("go");
        if (!failure.isEmpty()) {
            return abort(failure);
        }
        // Other JVMs that run tests may build it too.
        try (FileChannel lock = FileChannel.open(LOCK, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            lock.lock();
            if (!isCurrent()) {
                GoBuild.build(SOURCE, PROGRAM.toAbsolutePath());
            }
            return PROGRAM.toAbsolutePath();
        } catch (IOException e) {
            failure = "building etcd 3.6 failed; skipped: " + e.getMessage();
            return abort(failure);
        }
    }

    private static boolean isCurrent() throws IOException {
        if (!Files.exists(PROGRAM)) {
            return false;
        }
        try (var sources = Files.list(SOURCE)) {
            for (Path each : sources.toList()) {
                if (Files.getLastModifiedTime(each).compareTo(Files.getLastModifiedTime(PROGRAM)) > 0) {
                    return false;
                }
            }
        }
        return true;
    }
}
