package io.althing.bench.system;

import io.althing.bench.load.BenchOperation;
import io.althing.testkit.process.ChildProgram;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The base class for compared message brokers and transaction coordinators whose jars Maven
/// downloads. They support no key-value loads.
abstract class Broker implements ComparedSystem {
    private static final Pattern VERSION = Pattern.compile("<version>([0-9.]+)</version>");
    private static final int CONNECT_MILLIS = 1_000;

    private final Path pom;
    private @Nullable String classPath;

    /// Describes the system, without downloading it.
    ///
    /// @param pom a Maven project that depends on the broker and has the broker's version
    Broker(Path pom) {
        this.pom = pom;
    }

    @Override
    public Optional<String> unavailableReason() {
        try {
            Path file = Files.createTempFile("class-path", ".txt");
            BuildTool.run(ChildProgram.of(
                    "mvn",
                    "--quiet",
                    "--batch-mode",
                    "--file=" + pom,
                    "org.apache.maven.plugins:maven-dependency-plugin:3.11.0:build-classpath",
                    "-Dmdep.outputFile=" + file));
            classPath = Files.readString(file);
            Files.delete(file);
            return Optional.empty();
        } catch (IOException e) {
            return Optional.of("Maven cannot download it: " + e.getMessage());
        }
    }

    final String versionNumber() throws IOException {
        var version = VERSION.matcher(Files.readString(pom));
        return version.find() ? version.group(1) : "of an unknown version";
    }

    @Override
    public final Set<BenchOperation> supportedOperations() {
        return EnumSet.noneOf(BenchOperation.class);
    }

    /// Returns a Java command with the broker's class path.
    ///
    /// @param options the JVM options, the main class, and its arguments
    final ChildProgram java(List<String> options) {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.add("-cp");
        command.add(String.valueOf(classPath));
        command.addAll(options);
        return ChildProgram.of(command);
    }

    final BenchCluster cluster(Path folder) {
        return new BenchCluster(
                api(),
                folder,
                (endpoint, _, _) -> {
                    throw new IOException(name() + " has no keys at " + endpoint);
                },
                Broker::accepts);
    }

    private static boolean accepts(String endpoint) throws IOException {
        int colon = endpoint.indexOf(':');
        try (Socket socket = new Socket()) {
            socket.connect(
                    new InetSocketAddress(
                            endpoint.substring(0, colon), Integer.parseInt(endpoint.substring(colon + 1))),
                    CONNECT_MILLIS);
            return true;
        }
    }
}
