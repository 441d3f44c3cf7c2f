package io.althing.upgrade;

import io.althing.testkit.process.ChildProgram;
import io.althing.testkit.process.FileTrees;
import io.althing.testkit.process.ServerProgram;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;

/// The unpacked archive of the last release. The first use builds it from its commit below
/// `target/releases`. The property `althing.previous` can name an archive or its folder instead.
public final class PreviousRelease {
    /// It is below `FeatureLevel.RELEASED` between the freeze of the next release and its tag.
    public static final int FEATURE_LEVEL = 1;

    /// Version 1.0.0.
    private static final String COMMIT = "e4e1988d2611e792f157020aae2dd92cac535456";

    private static final Duration BUILD_LIMIT = Duration.ofMinutes(30);

    static final Path CHECKOUT = Path.of("../..").toAbsolutePath().normalize();

    private PreviousRelease() {}

    /// Returns the folder that contains `althing.jar`.
    static synchronized Path program() throws IOException {
        String given = System.getProperty("althing.previous", "");
        if (!given.isEmpty() && Files.isDirectory(CHECKOUT.resolve(given))) {
            return CHECKOUT.resolve(given);
        }
        Path releases = Files.createDirectories(CHECKOUT.resolve("target/releases"));
        // Test classes run in several JVMs at once.
        try (var file = FileChannel.open(
                        releases.resolve("lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
                var _ = file.lock()) {
            Path archive = given.isEmpty() ? build(releases.resolve(COMMIT)) : CHECKOUT.resolve(given);
            Path program = releases.resolve(
                    "program-" + Files.getLastModifiedTime(archive).toMillis());
            if (!Files.exists(program)) {
                Path unpacked = Files.createTempDirectory(releases, "unpacking");
                run(unpacked, "tar", "-xf", archive.toString(), "--strip-components=1");
                Files.move(unpacked, program);
            }
            return program;
        }
    }

    private static Path build(Path sources) throws IOException {
        Path archive = sources.resolveSibling(COMMIT + ".tar.gz");
        if (Files.exists(archive)) {
            return archive;
        }
        Path export = Files.createDirectories(sources).resolve("sources.tar");
        try {
            run(CHECKOUT, "git", "archive", "--output=" + export, COMMIT);
        } catch (IOException e) {
            throw new IOException(
                    "cannot export the last release: run `git fetch --unshallow`, or set althing.previous", e);
        }
        run(sources, "tar", "-xf", export.toString());
        run(sources, "sh", "althing", "dist");
        try (var made = Files.newDirectoryStream(sources.resolve("target"), "althing-*.tar.gz")) {
            Files.move(made.iterator().next(), archive);
        }
        FileTrees.delete(sources);
        return archive;
    }

    private static void run(Path folder, String... command) throws IOException {
        ChildProgram.of(command)
                .in(folder)
                .environment("ALTHING_JAVA_HOME", System.getProperty("java.home"))
                .limit(BUILD_LIMIT)
                .run()
                .orThrow();
    }

    /// Runs the release's `ctl`, and returns its output.
    static String ctl(String... arguments) throws IOException {
        return ChildProgram.of(ServerProgram.in(program()).forShortRuns().ctlCommand())
                .arguments(arguments)
                .run()
                .orThrow();
    }

    /// Links a class of the tests with the libraries of the release, and creates an instance.
    ///
    /// @param shared the interface through which the caller uses the instance; its methods may
    ///     mention only types of the JDK and of JUnit
    /// @param type has one public constructor, and uses only what both versions have
    public static <T> T create(Class<T> shared, Class<? extends T> type, Object... arguments)
            throws IOException, ReflectiveOperationException {
        URL[] path = {
            program().resolve("althing.jar").toUri().toURL(),
            type.getProtectionDomain().getCodeSource().getLocation()
        };
        var loader = new URLClassLoader(path, ClassLoader.getPlatformClassLoader()) {
            @Override
            protected Class<?> findClass(String name) throws ClassNotFoundException {
                boolean isShared = name.equals(shared.getName()) || name.matches("org[.](junit|assertj)[.].*");
                return isShared ? shared.getClassLoader().loadClass(name) : super.findClass(name);
            }
        };
        ClassLoader own = Thread.currentThread().getContextClassLoader();
        Thread.currentThread().setContextClassLoader(loader);
        try {
            return shared.cast(
                    loader.loadClass(type.getName()).getConstructors()[0].newInstance(arguments));
        } finally {
            Thread.currentThread().setContextClassLoader(own);
        }
    }
}
