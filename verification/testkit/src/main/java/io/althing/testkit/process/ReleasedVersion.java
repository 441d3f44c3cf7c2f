package io.althing.testkit.process;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.stream.Stream;

/// A release from which the tests of an upgrade start. The first use builds its archive from its
/// commit, and unpacks it below `target/releases`. A property such as `althing.archive.1.1.0` can
/// name a built archive or its folder instead.
public enum ReleasedVersion {
    V1_0("1.0.0", "e4e1988d2611e792f157020aae2dd92cac535456", 1),
    V1_1("1.1.0", "f41de958b9dd59285c2144f1b11be343d3a43cf8", 2);

    /// The root of the repository, as seen from a module in `verification`.
    public static final Path CHECKOUT = Path.of("../..").toAbsolutePath().normalize();

    private static final Duration BUILD_LIMIT = Duration.ofMinutes(30);

    private final String number;
    private final String commit;
    private final int featureLevel;

    ReleasedVersion(String number, String commit, int featureLevel) {
        this.number = number;
        this.commit = commit;
        this.featureLevel = featureLevel;
    }

    /// Returns the release that the property `althing.from` names, or all releases without that
    /// property. The oldest release comes first.
    public static Stream<ReleasedVersion> selected() {
        String wanted = System.getProperty("althing.from", "");
        var all = Stream.of(values()).toList();
        var found = all.stream()
                .filter(each -> wanted.isEmpty() || each.number.equals(wanted))
                .toList();
        if (found.isEmpty()) {
            throw new IllegalArgumentException("althing.from must be one of " + all + ", not " + wanted);
        }
        return found.stream();
    }

    public int featureLevel() {
        return featureLevel;
    }

    /// Returns the folder that contains `althing.jar`.
    public Path program() throws IOException {
        String given = System.getProperty("althing.archive." + number, "");
        if (!given.isEmpty() && Files.isDirectory(CHECKOUT.resolve(given))) {
            return CHECKOUT.resolve(given);
        }
        Path releases = Files.createDirectories(CHECKOUT.resolve("target/releases"));
        synchronized (ReleasedVersion.class) {
            // Test classes run in several JVMs at once.
            try (var file = FileChannel.open(
                            releases.resolve("lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
                    var _ = file.lock()) {
                return unpack(given.isEmpty() ? build(releases.resolve(commit)) : CHECKOUT.resolve(given), releases);
            }
        }
    }

    private Path unpack(Path archive, Path releases) throws IOException {
        Path program = releases.resolve(
                "program-" + number + "-" + Files.getLastModifiedTime(archive).toMillis());
        if (!Files.exists(program)) {
            Path unpacked = Files.createTempDirectory(releases, "unpacking");
            run(unpacked, "tar", "-xf", archive.toString(), "--strip-components=1");
            Files.move(unpacked, program);
            // This prepares the ahead-of-time cache, which halves the time of each start.
            run(program, "sh", "bin/althing", "serve", "--version");
        }
        return program;
    }

    private Path build(Path sources) throws IOException {
        Path archive = sources.resolveSibling(commit + ".tar.gz");
        if (Files.exists(archive)) {
            return archive;
        }
        Path export = Files.createDirectories(sources).resolve("sources.tar");
        try {
            run(CHECKOUT, "git", "archive", "--output=" + export, commit);
        } catch (IOException e) {
            throw new IOException(
                    "cannot export version " + number + ": run `git fetch --unshallow`, or set althing.archive."
                            + number,
                    e);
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
    public String ctl(String... arguments) throws IOException {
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
    public <T> T create(Class<T> shared, Class<? extends T> type, Object... arguments)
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

    /// Returns the number of the version, such as `1.1.0`.
    @Override
    public String toString() {
        return number;
    }
}
