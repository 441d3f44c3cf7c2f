package io.althing.testkit.peer;

import io.althing.testkit.process.ChildProgram;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.jar.JarFile;

/// Builds the commands for servers that run in a JVM.
public final class PeerJvm {
    private PeerJvm() {}

    /// Returns the `java` of `PEER_JAVA_HOME`, or else of this JDK. The folder becomes the home
    /// directory, because many servers write their logs there.
    static ChildProgram java(Path folder) {
        String jdk = System.getenv().getOrDefault("PEER_JAVA_HOME", System.getProperty("java.home"));
        return ChildProgram.of(
                Path.of(jdk, "bin", "java").toAbsolutePath(), "-Duser.home=" + folder, "-Djava.io.tmpdir=" + folder);
    }

    /// Returns a JVM for an application of Spring Boot that listens on loopback.
    static ChildProgram springBoot(Path folder) {
        // Keep connections open. By default, Tomcat closes each connection after 100 requests.
        return java(folder).arguments("-Dserver.address=127.0.0.1", "-Dserver.tomcat.max-keep-alive-requests=-1");
    }

    /// Returns the file or folder that an environment variable names.
    ///
    /// @param what completes the error message "set VARIABLE to …"
    public static Path release(String variable, String what) throws IOException {
        String value = System.getenv(variable);
        if (value == null || !Files.exists(Path.of(value))) {
            throw new IOException("the server was not found: set " + variable + " to " + what);
        }
        return Path.of(value).toAbsolutePath();
    }

    static String version(Path jar) throws IOException {
        try (var file = new JarFile(jar.toFile())) {
            return Optional.ofNullable(file.getManifest())
                    .map(manifest -> manifest.getMainAttributes().getValue("Implementation-Version"))
                    .orElse("of an unknown version");
        }
    }
}
