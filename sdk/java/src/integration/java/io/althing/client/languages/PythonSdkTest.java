package io.althing.client.languages;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.testkit.TestCluster;
import io.althing.testkit.process.ChildProgram;
import io.althing.testkit.process.ForeignPrograms;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Installs the Python client as a user does, and runs its own tests.
class PythonSdkTest {
    private static final Path ROOT = Path.of("../..").toAbsolutePath().normalize();

    @Test
    @Tag("extended")
    void theInstalledClientPassesItsTestsAndRunsItsPage(@TempDir Path folder) throws IOException {
        ChildProgram python = install(folder);
        try (TestCluster cluster = TestCluster.start(1)) {
            python.arguments("-m", "unittest", "-v", "test_api", "test_client", "test_config", "test_endings")
                    .environment("ALTHING_ENDPOINTS", cluster.url(0));
            assertThat(python.run().orThrow())
                    .contains("test_the_examples_of_the_page")
                    .doesNotContain("never retrieved", "never awaited");
        }
    }

    @Test
    @Tag("thorough")
    void theTypeHintsPassAStrictCheck(@TempDir Path folder) throws IOException {
        ForeignPrograms.pythonWith("mypy");
        ChildProgram mypy = install(folder).in(folder.resolve("sdk/python")).arguments("-m", "mypy");
        assertThat(mypy.run().orThrow()).contains("Success");
    }

    @Test
    @Tag("thorough")
    void greenThreadsAreRejected(@TempDir Path folder) throws IOException {
        ForeignPrograms.pythonWith("gevent, eventlet");
        assertThat(install(folder)
                        .arguments("-m", "unittest", "test_green_threads")
                        .run()
                        .orThrow())
                .contains("OK");
    }

    /// Installs the client from a copy of its sources. Returns a Python that finds the client, and
    /// that runs in the folder of its tests.
    static ChildProgram install(Path folder) throws IOException {
        ChildProgram python = ChildProgram.of(ForeignPrograms.pythonWith("grpc_tools, cryptography"))
                .limit(Duration.ofMinutes(4));
        for (String part : List.of("api/src/main/proto", "sdk/proto", "sdk/python")) {
            try (Stream<Path> files = Files.walk(ROOT.resolve(part))) {
                for (Path file : files.map(ROOT::relativize)
                        .filter(PythonSdkTest::isSource)
                        .toList()) {
                    Files.createDirectories(folder.resolve(file).getParent());
                    Files.copy(ROOT.resolve(file), folder.resolve(file));
                }
            }
        }
        python.copy()
                .in(folder)
                .arguments("-m", "pip", "install", "--no-index", "--no-deps", "--no-build-isolation", "--no-compile")
                .arguments("--target", "installed", "./sdk/python")
                .run()
                .orThrow();
        String libraries = System.getenv().getOrDefault("PYTHONPATH", "");
        return python.in(ROOT.resolve("sdk/python/tests"))
                .environment("PYTHONPATH", folder.resolve("installed") + File.pathSeparator + libraries);
    }

    private static boolean isSource(Path file) {
        return file.toString().matches("(?!.*(_pb2|/build/)).*\\.(proto|py|toml|typed)");
    }
}
