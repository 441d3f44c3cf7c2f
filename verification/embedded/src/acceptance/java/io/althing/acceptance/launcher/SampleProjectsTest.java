package io.althing.acceptance.launcher;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.althing.acceptance.deployment.Sandbox;
import io.althing.build.ProgramFolder;
import io.althing.build.release.CheckoutImage;
import io.althing.build.release.EmbeddedServer;
import io.althing.testkit.process.ChildProgram;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Builds and tests the projects in `verification/embedded/samples`, which find Althing only where
/// `./althing install` puts it.
@Timeout(1_800)
@Tag("thorough")
class SampleProjectsTest {
    private static final Path SAMPLES = LauncherTest.CHECKOUT.resolve("verification/embedded/samples");
    private static final String PASSED = "Tests run: 1, Failures: 0, Errors: 0, Skipped: 0";

    @TempDir
    static Path root;

    private static SymlinkFolder repository;
    private static SymlinkFolder io;
    private static boolean hasServer;

    @BeforeAll
    static void install() throws IOException {
        Path real = Path.of(System.getProperty("maven.libraries"));
        repository = SymlinkFolder.create(root.resolve("repository"));
        repository.addAllOf(real, Set.of("io"));
        io = SymlinkFolder.create(repository.path().resolve("io"));
        io.addAllOf(real.resolve("io"), Set.of("althing"));
        copy(
                LauncherTest.CHECKOUT.resolve("build/target/repository/io/althing"),
                io.path().resolve("althing"));
    }

    @AfterAll
    static void removeLinks() throws IOException {
        io.close();
        repository.close();
    }

    @ParameterizedTest
    @CsvSource({"boot-2.7, stream, 8", "boot-3.5, template, 17", "boot-3.5-stream, stream, 17", "boot-4, template, 17"})
    void aShopOnSpringBootWorksBeforeAndAfterTheLeaderIsKilled(String pom, String messages, int java)
            throws IOException {
        Path project = project(pom, "shop", messages);
        if (java == 8) {
            // This generation of the starters has Seata 1, whose packages had another name.
            for (String name : List.of("Stock", "MemoryStock", "Orders")) {
                Path source = project.resolve("src/main/java/shop/" + name + ".java");
                Files.writeString(source, Files.readString(source).replace("org.apache.seata", "io.seata"));
            }
        }
        runWithProcesses(project, java);
    }

    @Test
    void theStartersOfApolloConsulAndZooKeeperFindTheCluster() throws IOException {
        runWithProcesses(project("other-starters", "registries"), 17);
    }

    private static void runWithProcesses(Path project, int java) throws IOException {
        ChildProgram maven = maven(List.of(), project, java);
        if (!hasServer) {
            EmbeddedServer.main(new String[] {
                LauncherTest.CHECKOUT.toString(), repository.path().toString()
            });
            hasServer = true;
        }

        String output = maven.run().orThrow();

        output.lines().filter(line -> line.startsWith("step: ")).forEach(System.out::println);
        assertThat(output).contains(PASSED);
        assertThat(ProcessHandle.allProcesses()
                        .map(each -> each.info().command().orElse("")))
                .noneMatch(command -> command.startsWith(root.toString()));
    }

    @ParameterizedTest
    @ValueSource(strings = {"1.21.4", "2.0.5"})
    void theImageRunsWithTestcontainers(String version, @TempDir Path folder) throws IOException {
        Path project = project("testcontainers", "containers");
        String chosen = "-Dtestcontainers.version=" + version;
        // The sandbox has no network, so this run downloads all that the next one needs.
        maven(List.of(), project, 17).arguments(chosen, "-Dgroups=absent").run().orThrow();
        try (var docker = Sandbox.start(folder, Sandbox.Engine.DOCKER)) {
            docker.run("docker load --input " + CheckoutImage.ofCurrentProgram(LauncherTest.CHECKOUT));

            String output = maven(docker.wrapper(), project, 17)
                    .arguments(chosen, "--offline")
                    // These two would pull images.
                    .environment("TESTCONTAINERS_RYUK_DISABLED", "true")
                    .environment("TESTCONTAINERS_CHECKS_DISABLE", "true")
                    // At its first start, Docker 20.10 does not report the gateway of its bridge. On a machine that
                    // is itself a container, Testcontainers then tries for two minutes to pull an image that finds it.
                    .environment("TESTCONTAINERS_HOST_OVERRIDE", "localhost")
                    .run()
                    .orThrow();

            assertThat(output).contains(PASSED);
            assertThat(docker.run("docker ps --all --quiet")).isEmpty();
        }
    }

    private static Path project(String pom, String... sources) throws IOException {
        Path project = Files.createTempDirectory(root, pom);
        Files.copy(SAMPLES.resolve(pom).resolve("pom.xml"), project.resolve("pom.xml"));
        for (String each : sources) {
            copy(SAMPLES.resolve(each), project.resolve("src"));
        }
        return project;
    }

    private static void copy(Path from, Path to) throws IOException {
        ChildProgram.of("cp", "-R", from + "/.", to.toString()).run().orThrow();
    }

    private static ChildProgram maven(List<String> wrapper, Path project, int java) throws IOException {
        String home = System.getenv("JAVA_" + java + "_HOME");
        assumeTrue(home != null, "JAVA_" + java + "_HOME must name a JDK " + java);
        var command = new ArrayList<>(wrapper);
        command.addAll(List.of("mvn", "-B", "-Dmaven.repo.local=" + repository.path(), "test"));
        return ChildProgram.of(command)
                // In a folder of the checkout, Maven would use our `.mvn`.
                .in(project)
                .arguments(
                        "-Dalthing.version=" + ProgramFolder.version(LauncherTest.CHECKOUT),
                        "-Dalthing.platform=linux-"
                                + System.getProperty("os.arch").replace("amd64", "x86_64"),
                        "-Djvm=" + home + "/bin/java",
                        // The clients of Nacos and RocketMQ keep files in the user's home.
                        "-DargLine=-XX:TieredStopAtLevel=1 -Duser.home=" + project)
                .environment("JAVA_HOME", System.getProperty("java.home"))
                .environment("XDG_CACHE_HOME", root.resolve("cache").toString())
                .environment("MAVEN_OPTS", "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC")
                .limit(Duration.ofMinutes(15));
    }
}
