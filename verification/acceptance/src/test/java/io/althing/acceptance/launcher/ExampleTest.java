package io.althing.acceptance.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.testkit.TestCluster;
import io.althing.testkit.process.ChildProgram;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.jar.JarFile;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// `./althing example` as described in examples/README.md, with a cluster of processes.
@Timeout(value = 5, unit = TimeUnit.MINUTES)
class ExampleTest {
    private static final Path JAR = LauncherTest.CHECKOUT.resolve("examples/target/examples/examples.jar");

    private TestCluster cluster;

    private record Ended(int code, String output) {}

    @BeforeEach
    void start() throws IOException {
        // The build that runs this test has built them; the launcher need not do it again.
        Files.setLastModifiedTime(JAR, FileTime.from(Instant.now()));
        cluster = TestCluster.start(1);
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private static Ended example(String... words) throws IOException, InterruptedException {
        ChildProgram.Result result = ChildProgram.of(LauncherTest.CHECKOUT.resolve("althing"), "example")
                .arguments(words)
                // It runs for seconds.
                .environment("JDK_JAVA_OPTIONS", "-XX:TieredStopAtLevel=1")
                .limit(Duration.ofMinutes(10))
                .run();
        return new Ended(result.exitCode(), result.output());
    }

    /// The `examples` module tests what each of them does.
    @Test
    @Tag("thorough")
    void anExampleRunsByItsName() throws Exception {
        Ended ended = example("numbers", cluster.url(0).replaceFirst("^http://", ""));
        assertThat(ended.code()).as(ended.output()).isZero();
        assertThat(ended.output()).containsPattern("(?s)1000 different ones.*1000 different ones");
    }

    @Test
    void eachNameOfTheLauncherHasItsClass() throws IOException {
        List<String> classes = Pattern.compile("[)] example=(\\w+) ;;")
                .matcher(Files.readString(LauncherTest.CHECKOUT.resolve("build/checkout.sh")))
                .results()
                .map(found -> "io/althing/examples/" + found.group(1) + ".class")
                .toList();

        try (JarFile jar = new JarFile(JAR.toFile())) {
            assertThat(classes).hasSizeGreaterThan(4).allMatch(name -> jar.getEntry(name) != null);
        }
    }

    @Test
    void anUnknownExampleIsRefusedWithTheKnownNames() throws Exception {
        Ended refused = example("cook");
        assertThat(refused.code()).isEqualTo(2);
        assertThat(refused.output()).contains("job, stock, worker, numbers");
    }
}
