package io.althing.bench.system;

import io.althing.testkit.process.ChildProgram;
import io.althing.testkit.process.FileTrees;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// Builds revisions of a checkout below `target/bench/builds`, and keeps the most recently used
/// builds. It exports a revision's files, so it changes nothing in the repository.
public record BuiltRevisions(Path checkout, Consumer<String> out) {
    static final int KEPT_BUILDS = 3;

    private static final String PROGRAM = "programs/server/target/althing";
    private static final Duration BUILD_LIMIT = Duration.ofMinutes(30);

    /// A file that marks a finished build. Its time is that of the build's last use.
    private static final String FINISHED = ".finished";

    /// Returns the folder of the built program, and builds it first if necessary.
    ///
    /// @param revision anything that git accepts as a commit, or the folder of a built program
    /// @throws IllegalArgumentException if `revision` is neither
    /// @throws IOException if the build fails; the message names its log
    public Path program(String revision) throws IOException {
        if (Files.exists(Path.of(revision, "althing.jar"))) {
            return Path.of(revision).toAbsolutePath();
        }
        ChildProgram.Result commit = ChildProgram.of(
                        "git", "rev-parse", "--verify", "--quiet", "--end-of-options", revision + "^{commit}")
                .in(checkout)
                .separateErrors()
                .run();
        if (commit.exitCode() != 0) {
            throw new IllegalArgumentException("--against needs a revision of this repository, such as main or HEAD~1,"
                    + " or a folder that contains althing.jar; " + revision + " is neither");
        }
        Path builds = Files.createDirectories(checkout.toAbsolutePath().resolve("target/bench/builds"));
        Path folder = builds.resolve(commit.output().strip());
        if (!Files.exists(folder.resolve(FINISHED))) {
            deleteOldBuilds(builds);
            build(commit.output().strip(), folder);
        }
        Files.writeString(folder.resolve(FINISHED), revision + "\n");
        return folder.resolve(PROGRAM);
    }

    private void build(String commit, Path folder) throws IOException {
        Path log = Files.createDirectories(folder).resolve("build.log");
        out.accept("==> building " + commit + ", which takes some minutes; the log is " + log);
        Path archive = folder.resolve("sources.tar");
        ChildProgram.of("git", "archive", "--output=" + archive, commit)
                .in(checkout)
                .run()
                .orThrow();
        ChildProgram.of("tar", "-xf", archive.toString()).in(folder).run().orThrow();
        Files.delete(archive);
        ChildProgram.Result result = ChildProgram.of("sh", "althing", "build")
                .in(folder)
                // Use the JDK that will run the members, because the ahead-of-time cache fits only one JDK.
                .environment("ALTHING_JAVA_HOME", System.getProperty("java.home"))
                .limit(BUILD_LIMIT)
                .run();
        Files.writeString(log, result.output());
        if (result.exitCode() != 0 || !Files.exists(folder.resolve(PROGRAM).resolve("althing.jar"))) {
            throw new IOException("the build of " + commit + " failed: see " + log);
        }
    }

    /// Deletes unfinished builds, and so many of the others that one more can be kept.
    private static void deleteOldBuilds(Path builds) throws IOException {
        List<Path> newestFirst;
        try (Stream<Path> all = Files.list(builds)) {
            newestFirst = all.sorted(Comparator.comparingLong(BuiltRevisions::lastUseMillis)
                            .reversed())
                    .toList();
        }
        for (int i = 0; i < newestFirst.size(); i++) {
            if (i >= KEPT_BUILDS - 1 || !Files.exists(newestFirst.get(i).resolve(FINISHED))) {
                FileTrees.delete(newestFirst.get(i));
            }
        }
    }

    private static long lastUseMillis(Path build) {
        return build.resolve(FINISHED).toFile().lastModified();
    }
}
