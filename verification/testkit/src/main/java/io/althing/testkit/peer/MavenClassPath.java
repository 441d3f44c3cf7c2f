package io.althing.testkit.peer;

import io.althing.testkit.process.ChildProgram;
import io.althing.testkit.process.FileTrees;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

/// The jars of a server that Maven has downloaded.
public record MavenClassPath(String version, String entries) {
    private static final Map<String, MavenClassPath> RESOLVED = new HashMap<>();

    /// Downloads the jars, unless Maven has them already.
    ///
    /// @param name names the resource `NAME.xml` in this package: a Maven project that depends on
    ///     the server and has the server's version
    public static synchronized MavenClassPath of(String name) throws IOException {
        MavenClassPath resolved = RESOLVED.get(name);
        if (resolved == null) {
            resolved = resolve(name);
            RESOLVED.put(name, resolved);
        }
        return resolved;
    }

    private static MavenClassPath resolve(String name) throws IOException {
        Path folder = Files.createTempDirectory("althing-peer");
        try (InputStream project = MavenClassPath.class.getResourceAsStream(name + ".xml")) {
            Path pom = folder.resolve("pom.xml");
            Files.copy(Objects.requireNonNull(project, name), pom);
            ChildProgram.of(PeerServers.installed("mvn"), "--quiet", "--batch-mode", "-Dmdep.outputFile=class-path")
                    .arguments("org.apache.maven.plugins:maven-dependency-plugin:3.11.0:build-classpath")
                    .environment("JDK_JAVA_OPTIONS", "-XX:TieredStopAtLevel=1")
                    .in(folder)
                    .limit(Duration.ofMinutes(10))
                    .run()
                    .orThrow();
            return new MavenClassPath(
                    Files.readString(pom).split("</?version>", -1)[1], Files.readString(folder.resolve("class-path")));
        } finally {
            FileTrees.delete(folder);
        }
    }
}
