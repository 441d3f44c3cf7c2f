package io.althing.acceptance;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.bench.harness.LoadSettings;
import io.althing.bench.harness.Turn;
import io.althing.bench.load.Benchmarks;
import io.althing.bench.system.AlthingSystem;
import io.althing.testkit.process.ServerProgram;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Checks that the training for the ahead-of-time cache covers the first requests of clients. The
/// clients are those of the benchmark, which share no code with the training.
@Tag("thorough")
class FirstRequestClassesTest {
    /// Timers and ending connections load a few classes that the short training does not reach. A
    /// protocol without training loads more than this by itself.
    private static final int UNTRAINED_MAX = 60;

    @TempDir
    Path folder;

    private static List<String> logging(Path log) {
        return List.of("-XX:TieredStopAtLevel=1", "-Xlog:class+load:file=" + log + ":none:filecount=0");
    }

    /// Returns our own classes in a log, without those that are generated at run time.
    private static Set<String> ownClasses(Path log) throws IOException {
        return new TreeSet<>(Files.readAllLines(log).stream()
                .filter(line -> line.matches("io\\.althing\\.[^ /]+ source: (file:|shared objects).*"))
                .map(line -> line.substring(0, line.indexOf(' ')))
                .toList());
    }

    @Test
    @Timeout(600)
    void firstRequestsLoadHardlyAnyClassThatTheTrainingHasNotLoaded() throws IOException {
        Path trained = folder.resolve("training.log");
        Path served = folder.resolve("member.log");
        ServerProgram.ofProperty()
                .asLaunched(logging(trained))
                .arguments("train")
                .limit(Duration.ofMinutes(5))
                .run()
                .orThrow();

        Turn.run(
                new AlthingSystem(Path.of(System.getProperty("althing.program")), logging(served)),
                Benchmarks.named("first-requests"),
                LoadSettings.of("--warm-up 0 --rate 20"));

        Set<String> untrained = ownClasses(served);
        assertThat(untrained).hasSizeGreaterThan(1_000);
        untrained.removeAll(ownClasses(trained));
        assertThat(untrained).as("add the requests to TrainingRequests").hasSizeLessThanOrEqualTo(UNTRAINED_MAX);
    }
}
