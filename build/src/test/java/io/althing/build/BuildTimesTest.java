package io.althing.build;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BuildTimesTest {
    private static final long SECOND = 1_000_000_000L;

    private static BuildTimes read() {
        BuildTimes buildTimes = new BuildTimes();
        buildTimes.read("[INFO] --- maven-compiler-plugin:3.16.0:compile (default-compile) @ althing-raft ---", 0);
        buildTimes.read("[INFO] --- maven-compiler-plugin:3.16.0:compile (default-compile) @ althing-api ---", SECOND);
        buildTimes.read("[INFO] --- protobuf-maven-plugin:5.1.4:generate (generate) @ althing-api ---", 2 * SECOND);
        buildTimes.read("[INFO] --- surefire:3.6.0:test (default-test) @ althing-raft ---", 5 * SECOND);
        buildTimes.read(
                "[INFO] Tests run: 5, Failures: 0, Errors: 0, Skipped: 1, Time elapsed: 30.25 s"
                        + " -- in io.althing.raft.QuorumTest",
                6 * SECOND);
        buildTimes.read(
                "[ERROR] Tests run: 1, Failures: 1, Errors: 0, Skipped: 0, Time elapsed: 9.75 s <<< FAILURE!"
                        + " -- in io.althing.AskTest",
                6 * SECOND);
        buildTimes.read("[INFO] Tests run: 6, Failures: 1, Errors: 0, Skipped: 1", 7 * SECOND);
        buildTimes.readClusterStart("2500 processes");
        buildTimes.readClusterStart("250 in-process members");
        buildTimes.readClusterStart("750 in-process members");
        buildTimes.read("[INFO] --- maven-jar-plugin:3.5.1:jar (default-jar) @ althing-raft ---", 8 * SECOND);
        return buildTimes;
    }

    @Test
    void parallelModulesAreDistinguished() {
        assertThat(read().goals())
                .isEqualTo(Map.of("compiler:compile", Duration.ofSeconds(6), "surefire:test", Duration.ofSeconds(3)));
    }

    @Test
    void classesAndClustersAreSummed() {
        assertThat(read().classes())
                .isEqualTo(Map.of("QuorumTest", Duration.ofMillis(30_250), "AskTest", Duration.ofMillis(9_750)));
        assertThat(read().clusters())
                .isEqualTo(Map.of("processes", Duration.ofMillis(2_500), "in-process members", Duration.ofSeconds(1)));
    }

    @Test
    void eachClassIsCountedOnceAndByItself() {
        BuildTimes buildTimes = new BuildTimes();
        for (String name : List.of("a.TlsTest", "b.TlsTest", "b.StorageTest$InS3", "b.StorageTest")) {
            buildTimes.read("[INFO] Tests run: 1, Skipped: 0, Time elapsed: 1 s -- in " + name, 0);
        }

        assertThat(buildTimes.classes()).containsOnlyKeys("a.TlsTest", "b.TlsTest", "StorageTest");
        assertThat(buildTimes.classes().values()).containsOnly(Duration.ofSeconds(1));
    }

    @Test
    void theSlowestClassesAreListedWithTheirShare(@TempDir Path folder) throws IOException {
        assertThat(read().slowest()).isEqualToNormalizingNewlines("""
                        Slowest of 2 test classes, and their share of 40 s in all:
                           30.3 s  75.6 %  QuorumTest
                            9.8 s  24.4 %  AskTest
                        """);
        read().writeTo(folder.resolve("new/times.md"), Duration.ofSeconds(50));
        assertThat(folder.resolve("new/times.md"))
                .content()
                .contains(
                        "| whole run | 50.0 |",
                        "| compiler:compile | 6.0 |",
                        "| QuorumTest | 30.3 |",
                        "| of that starting clusters of processes | 2.5 |");
        assertThat(new BuildTimes().slowest()).isEmpty();
    }
}
