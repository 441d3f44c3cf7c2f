package io.althing.build.release;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.time.Instant;

/// Adds the ahead-of-time caches to a program that has its own runtime, so that even its first start
/// is fast. Only that runtime can write them, so this works only for the platform of this machine.
final class AotCache {
    private AotCache() {}

    /// Runs the training in the folder of an archive.
    ///
    /// @param time the time that the files have in the archive. The JVM rejects a cache if a jar has
    ///     another time than it had during the training
    static void addTo(Path program, Programs programs, Instant time) throws IOException {
        for (Path jar : Packer.filesIn(program)) {
            if (jar.toString().endsWith(".jar")) {
                // The libraries are hard links to those of the checkout, whose times must not change.
                Path copy = Files.copy(jar, Path.of(jar + ".copy"));
                Files.move(Files.setLastModifiedTime(copy, FileTime.from(time)), jar, StandardCopyOption.ATOMIC_MOVE);
            }
        }
        programs.run(
                program.resolve("runtime/bin/java"),
                "@" + program.resolve("jvm.options"),
                "-XX:+UseSerialGC",
                "-XX:AOTCacheOutput=" + program.resolve("althing.aot"),
                "-jar",
                program.resolve("althing.jar"),
                "train",
                program.resolve("ctl.aot"));
    }
}
