package io.althing.build.release;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.althing.build.ProgramFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.temporal.ChronoUnit;
import java.util.Arrays;
import java.util.Optional;
import java.util.zip.Deflater;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/// Packs an archive of the program as a Maven artifact, which `althing-embedded` unpacks and runs.
/// The artifact is a jar without classes, so it changes nothing on a user's class path.
public final class EmbeddedServer {
    private static final String ARTIFACT = "althing-embedded";
    private static final String RESOURCES = "io/althing/embedded/server/";
    private static final LocalDateTime TIME = LocalDateTime.of(2026, 1, 1, 0, 0);

    private EmbeddedServer() {}

    /// Adds the server for this machine to a Maven repository, for `./althing install`. On Linux, its
    /// runtime is linked from the JDK that runs this program. Elsewhere it has no runtime.
    ///
    /// @param arguments a checkout in which Maven has built the program and the demo, and the repository
    public static void main(String[] arguments) throws IOException {
        Path checkout = Path.of(arguments[0]).toAbsolutePath().normalize();
        Path target = Files.createDirectories(checkout.resolve("target"));
        Path work = Files.createTempDirectory(target, "embedded-server");
        Programs programs = new Programs(Files.writeString(target.resolve("embedded-server.log"), ""));
        Path jdk = Path.of(System.getProperty("java.home"));
        boolean isMusl = Files.readString(jdk.resolve("release")).contains("LIBC=\"musl\"");
        Optional<Platform> platform = Arrays.stream(Platform.values())
                .filter(each -> each.isThisMachine() && !isMusl)
                .findFirst();
        String classifier = platform.map(Platform::id).orElse(ProgramFolder.ANY_PLATFORM);
        try {
            Path program = work.resolve("althing");
            ProgramFolder.create(checkout, classifier, program);
            if (platform.isPresent()) {
                new JavaRuntime(programs, platform.get(), jdk).link(program.resolve("runtime"));
                AotCache.addTo(program, programs, Instant.now().truncatedTo(ChronoUnit.SECONDS));
            }
            Path archive = work.resolve("althing.tar.gz");
            programs.run("tar", "-C", work, "-czf", archive, "althing");
            addTo(Path.of(arguments[1]), ProgramFolder.version(checkout), classifier, archive);
        } finally {
            programs.run("rm", "-rf", work);
        }
    }

    /// Writes the artifact of one platform into a Maven repository.
    ///
    /// @param classifier the platform, such as `linux-x86_64`
    static void addTo(Path repository, String version, String classifier, Path archive) throws IOException {
        Path folder = Files.createDirectories(repository.resolve(Path.of("io/althing", ARTIFACT, version)));
        Path jar = folder.resolve(ARTIFACT + "-" + version + "-" + classifier + ".jar");
        Path partial = Path.of(jar + ".partial");
        try (var out = new ZipOutputStream(Files.newOutputStream(partial))) {
            // The archive is compressed already.
            out.setLevel(Deflater.NO_COMPRESSION);
            begin(out, classifier + ".sha256");
            out.write((Packer.sha256(archive) + "\n").getBytes(UTF_8));
            begin(out, classifier + ".tar.gz");
            Files.copy(archive, out);
        }
        Files.move(partial, jar, StandardCopyOption.ATOMIC_MOVE);
    }

    private static void begin(ZipOutputStream out, String name) throws IOException {
        var entry = new ZipEntry(RESOURCES + name);
        entry.setTimeLocal(TIME);
        out.putNextEntry(entry);
    }
}
