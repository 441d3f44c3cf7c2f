package io.althing.acceptance.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.testkit.process.ChildProgram;
import io.althing.testkit.process.FileTrees;
import io.althing.testkit.process.ServerProgram;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/// The archive of `./althing dist`, on a machine without Maven, Node.js and source code.
@ExtendWith(LauncherPorts.class)
@Tag("thorough")
class ArchiveTest {
    private static final Set<String> MISSING = Set.of("mvn", "node", "npm");

    @TempDir
    Path root;

    private SymlinkFolder tools;

    /// Links all programs of the path except those that must be missing.
    @BeforeEach
    void hideTools() throws IOException {
        tools = SymlinkFolder.create(root.resolve("tools"));
        for (String folder : System.getenv("PATH").split(":")) {
            if (Files.isDirectory(Path.of(folder))) {
                tools.addAllOf(Path.of(folder), MISSING);
            }
        }
    }

    private Map<String, String> environment() {
        Map<String, String> environment = new HashMap<>(LauncherPorts.SHORT_LIVED);
        environment.put("PATH", tools.path().toString());
        return environment;
    }

    private String output(Path folder, String... command) throws Exception {
        return ChildProgram.of(command)
                .in(folder)
                .environment(environment())
                .limit(Duration.ofMinutes(10))
                .run()
                .output();
    }

    private Path unpacked() throws Exception {
        String made = output(root, LauncherTest.CHECKOUT.resolve("althing").toString(), "dist");
        assertThat(made).startsWith("Packing the archive ...").endsWith(".tar.gz\n");
        Path archive = Path.of(made.lines().toList().getLast().substring("Made ".length()));
        output(root, "tar", "xzf", archive.toString());
        return root.resolve(archive.getFileName().toString().replace(".tar.gz", ""));
    }

    @AfterEach
    void stopLauncherClusters() throws Exception {
        try (Stream<Path> folders = Files.list(root)) {
            for (Path folder : folders.filter(each -> Files.exists(each.resolve(".althing")))
                    .toList()) {
                output(folder, "bin/althing", "down", "--erase");
            }
        }
        tools.close();
    }

    @Test
    void itsReadmeStartsAClusterWithOnlyJava() throws Exception {
        Path home = unpacked();
        // The ahead-of-time cache fits the same jars and JDK: it need not be created again.
        for (String cache : List.of("althing.aot", "ctl.aot")) {
            Path made = Path.of(System.getProperty("althing.program"), cache);
            Files.copy(made, home.resolve(cache), StandardCopyOption.COPY_ATTRIBUTES);
        }

        assertThat(Tutorial.follow(home.resolve("README.md"), home, environment()))
                .isGreaterThan(4);

        assertThat(output(home, "bin/althing", "demo", "--seconds", "1"))
                .contains(
                        "small ones of its own",
                        "Nacos API",
                        "Apollo API",
                        "Seata API",
                        "RocketMQ API",
                        "Nothing failed")
                .contains("ZooKeeper API", "Consul API", "Redis API", "addresses found", "versions written");
        assertThat(output(home, "bin/althing", "--version")).matches("althing \\d+\\.\\d+\\.\\d+.*\n");
        assertThat(output(home, "bin/althing", "test")).contains("'test' needs a checkout of the source code");
        assertThat(home.resolve("NOTICES")).content().contains("netty-common", "MIT", "preact");
        assertThat(home.resolve("systemd/althing.service")).content().contains("/opt/althing/");
        assertThat(output(home, "bash", "-c", ". completion/althing.sh && complete -p althing"))
                .contains("_complete_althing");
        assertThat(output(home, "bin/althing", "ctl", "completion", "zsh"))
                .isEqualTo(Files.readString(home.resolve("completion/althing.sh")));
        assertThatItIsForOnePlatform(home);
    }

    private void assertThatItIsForOnePlatform(Path home) throws Exception {
        String platform = Files.readString(home.resolve("PLATFORM")).strip();
        assertThat(home.getFileName().toString()).endsWith("-" + platform);
        Path store;
        try (DirectoryStream<Path> jars = Files.newDirectoryStream(home.resolve("lib"), "rocksdbjni-*.jar")) {
            store = jars.iterator().next();
        }
        try (FileSystem entries = FileSystems.newFileSystem(store);
                Stream<Path> top = Files.list(entries.getPath("/"))) {
            List<Path> libraries = top.filter(Files::isRegularFile).toList();
            assertThat(libraries).hasSize(1);
            // From here on, it is like an archive for another platform.
            Files.delete(libraries.getFirst());
        }
        FileTrees.delete(Path.of(store.toString().replace(".jar", ".native")));
        Files.writeString(home.resolve("PLATFORM"), "linux-other\n");

        assertThat(output(home, "bin/althing", "up"))
                .contains("this archive is for linux-other", "dist --platform " + platform);
        assertThat(ServerProgram.in(home).run(List.of("serve", "--data-dir=" + root.resolve("data"))))
                .contains("this program was not made for ");
    }
}
