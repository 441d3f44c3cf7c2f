package io.althing.acceptance.failure;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.testkit.TestCluster;
import io.althing.testkit.process.ChildProgram;
import io.althing.testkit.process.ServerProgram;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `RepairTest` has members that other members refuse, `LauncherTest` unknown flags.
class StartRefusalTest {
    private static final int FAILED = 1;
    private static final int REFUSED = 3;

    @TempDir
    Path root;

    private void assertRefuses(List<String> flags, int exitCode, String... texts) throws IOException {
        Path log = root.resolve("refusal-" + flags.hashCode() + ".log");
        Process process = ServerProgram.launch(log, flags);
        assertThat(ChildProgram.awaitExit(process)).as(Files.readString(log)).isEqualTo(exitCode);
        List<String> lines = Files.readAllLines(log).stream()
                .filter(line -> line.startsWith("althing: "))
                .toList();
        assertThat(lines).as(Files.readString(log)).hasSize(1);
        assertThat(lines.getFirst()).contains(texts);
    }

    @Test
    void aUsedPortIsNamed() throws Exception {
        try (TestCluster cluster = TestCluster.ofProcesses(root, 1);
                ServerSocket taken = new ServerSocket(cluster.peerPort(0), 1, InetAddress.getByName("127.0.0.1"))) {
            assertThat(taken.isBound()).isTrue();
            assertRefuses(cluster.flags(0), REFUSED, "cannot listen for peers on 127.0.0.1:" + cluster.peerPort(0));
        }
    }

    @Test
    void anUnusableTemporaryDirectoryIsNamed() throws Exception {
        Path file = Files.createFile(root.resolve("no-directory"));
        try (TestCluster cluster = TestCluster.ofProcesses(root, 1)) {
            ChildProgram member = programAsBuilt()
                    .serve(cluster.log(0), cluster.flags(0))
                    .environment("JAVA_TOOL_OPTIONS", "-Djava.io.tmpdir=" + file);
            assertThat(member.run().exitCode()).isEqualTo(FAILED);
            assertThat(Files.readString(cluster.log(0)))
                    .contains("althing: the store's native library cannot be loaded through " + file)
                    .contains("-Djava.io.tmpdir=DIR names another directory")
                    .doesNotContain("\tat ");
        }
    }

    /// A copy of the program with links to its libraries, without the ahead-of-time cache.
    private ServerProgram programAsBuilt() throws IOException {
        Path built = Path.of(System.getProperty("althing.program"));
        Path program = Files.createDirectory(root.resolve("program"));
        for (String name : List.of("althing.jar", "jvm.options")) {
            Files.copy(built.resolve(name), program.resolve(name));
        }
        Path libraries = Files.createDirectory(program.resolve("lib"));
        try (DirectoryStream<Path> jars = Files.newDirectoryStream(built.resolve("lib"), "*.jar")) {
            for (Path jar : jars) {
                Files.createSymbolicLink(libraries.resolve(jar.getFileName()), jar);
            }
        }
        return ServerProgram.in(program);
    }

    @Test
    void filesOfAnotherClusterAndDamagedFilesAreRefused() throws Exception {
        try (TestCluster cluster = TestCluster.ofProcesses(root, 1).startAll()) {
            assertThat(cluster.stop(0)).isZero();

            List<String> flags = new ArrayList<>(cluster.flags(0));
            flags.set(flags.indexOf("--initial-cluster-token") + 1, "another");
            assertRefuses(flags, REFUSED, "belongs to cluster");
            Path segment;
            try (Stream<Path> files = Files.list(cluster.directory(0).resolve("journal"))) {
                segment = files.filter(file -> file.toString().endsWith(".journal"))
                        .max(Comparator.naturalOrder())
                        .orElseThrow();
            }
            byte[] bytes = Files.readAllBytes(segment);
            bytes[200] ^= 1;
            Files.write(segment, bytes);
            assertRefuses(cluster.flags(0), REFUSED, "is damaged at offset", "ctl snapshot restore");
        }
    }
}
