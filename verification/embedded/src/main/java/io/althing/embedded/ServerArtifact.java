package io.althing.embedded;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.Paths;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/// Finds the server on the class path, and unpacks it once for all tests of the user.
///
/// The artifact of a platform is a jar with two resources: the archive of a release, and its checksum.
/// The archive is unpacked into a folder that is named after the checksum.
final class ServerArtifact {
    /// The system property that names a launcher `bin/althing` to use in place of an artifact.
    static final String LAUNCHER_PROPERTY = "althing.embedded.launcher";

    private static final String RESOURCES = "io/althing/embedded/server/";

    /// The artifact for all platforms. It has no Java runtime, so it needs an installed Java 25.
    private static final String ANY = "any";

    /// A server that no test has used for so long is deleted when another one is unpacked.
    private static final Duration UNUSED_MAX = Duration.ofDays(30);

    private final ClassLoader loader;
    private final Path cache;

    ServerArtifact(ClassLoader loader, Path cache) {
        this.loader = loader;
        this.cache = cache;
    }

    /// Returns the launcher of the server for this machine.
    static Path launcher() throws IOException, InterruptedException {
        String given = System.getProperty(LAUNCHER_PROPERTY, "");
        if (!given.isEmpty()) {
            return Paths.get(given).toAbsolutePath();
        }
        String caches = System.getenv().getOrDefault("XDG_CACHE_HOME", "");
        Path root = caches.isEmpty() ? Paths.get(System.getProperty("user.home"), ".cache") : Paths.get(caches);
        boolean isMusl = Files.exists(Paths.get("/etc/alpine-release"));
        return new ServerArtifact(ServerArtifact.class.getClassLoader(), root.resolve("althing/embedded"))
                .launcher(System.getProperty("os.name"), System.getProperty("os.arch"), isMusl);
    }

    /// Returns the launcher of the server for a platform.
    ///
    /// @throws IllegalStateException if the class path has no such server
    Path launcher(String system, String processor, boolean isMusl) throws IOException, InterruptedException {
        List<String> classifiers = classifiers(system, processor, isMusl);
        for (String classifier : classifiers) {
            try (InputStream checksum = loader.getResourceAsStream(RESOURCES + classifier + ".sha256")) {
                if (checksum != null) {
                    String sum = new BufferedReader(new InputStreamReader(checksum, UTF_8)).readLine();
                    return unpacked(classifier, sum.substring(0, 16)).resolve("bin/althing");
                }
            }
        }
        if (classifiers.isEmpty()) {
            throw new IllegalStateException("Althing has no server for " + system + ". Run its Linux image instead,"
                    + " with Docker and Testcontainers: @EmbeddedAlthing(image = \"althing:VERSION\"). Or run the"
                    + " tests in WSL 2. Both are ordinary Linux for Althing, but neither has been tested on Windows.");
        }
        String best = classifiers.get(0);
        throw new IllegalStateException("The class path has no Althing server for " + system + " on " + processor
                + ". Add io.althing:althing-embedded a second time as a test dependency, with the classifier " + best
                + (best.equals(ANY) ? ", and install Java 25 beside your own Java" : "")
                + ". Or run the image, with Testcontainers: @EmbeddedAlthing(image = \"althing:VERSION\").");
    }

    /// Returns the classifiers of the artifacts that run on a platform, with the best one first.
    private static List<String> classifiers(String system, String processor, boolean isMusl) {
        String name = system.toLowerCase(Locale.ROOT);
        List<String> classifiers = new ArrayList<>();
        if (name.equals("linux") && !isMusl && processor.matches("amd64|x86_64|aarch64")) {
            classifiers.add("linux-" + processor.replace("amd64", "x86_64"));
        }
        if (name.equals("linux") || name.startsWith("mac")) {
            classifiers.add(ANY);
        }
        return classifiers;
    }

    /// Several JVMs may begin at once. A lock on a file lets one of them unpack, and the folder gets
    /// its name only when it is complete.
    private Path unpacked(String classifier, String checksum) throws IOException, InterruptedException {
        Path folder = Files.createDirectories(cache).resolve(classifier + "-" + checksum);
        // The lock of a file belongs to the whole JVM, so its threads must take turns before they ask for it.
        synchronized (ServerArtifact.class) {
            try (FileChannel lock =
                    FileChannel.open(cache.resolve("lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
                lock.lock();
                if (!Files.exists(folder)) {
                    deleteUnused();
                    Path partial = cache.resolve("partial");
                    Folders.delete(partial);
                    unpack(classifier, Files.createDirectory(partial));
                    Files.move(partial, folder);
                }
                Files.setLastModifiedTime(folder, FileTime.from(Instant.now()));
            }
        }
        return folder;
    }

    /// `tar` keeps the times of the files, without which the JVM would reject its ahead-of-time cache.
    private void unpack(String classifier, Path folder) throws IOException, InterruptedException {
        Path messages = cache.resolve("tar.log");
        Process tar = new ProcessBuilder("tar", "-xzof", "-", "--strip-components=1", "-C", folder.toString())
                .redirectErrorStream(true)
                .redirectOutput(messages.toFile())
                .start();
        String failure = "";
        try (InputStream archive = loader.getResourceAsStream(RESOURCES + classifier + ".tar.gz");
                OutputStream pipe = tar.getOutputStream()) {
            byte[] buffer = new byte[64 << 10];
            for (int count = archive.read(buffer); count >= 0; count = archive.read(buffer)) {
                pipe.write(buffer, 0, count);
            }
        } catch (IOException e) {
            failure = " " + e;
        }
        if (tar.waitFor() != 0 || !failure.isEmpty()) {
            Folders.delete(folder);
            throw new IOException("the server was not unpacked into " + cache + ". Check the free space there, or set"
                    + " XDG_CACHE_HOME to another folder: " + new String(Files.readAllBytes(messages), UTF_8)
                    + failure);
        }
    }

    private void deleteUnused() throws IOException {
        Instant oldest = Instant.now().minus(UNUSED_MAX);
        try (DirectoryStream<Path> folders = Files.newDirectoryStream(cache, Files::isDirectory)) {
            for (Path folder : folders) {
                if (Files.getLastModifiedTime(folder).toInstant().isBefore(oldest)) {
                    Folders.delete(folder);
                }
            }
        }
    }
}
