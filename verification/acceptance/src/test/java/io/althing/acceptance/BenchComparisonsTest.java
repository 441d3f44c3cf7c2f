package io.althing.acceptance;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.bench.overview.OverviewRun;
import io.althing.bench.sizing.LargeData;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Runs the measurements of the benchmark that have their own word on the command line, with
/// real members.
@Tag("thorough")
class BenchComparisonsTest {
    private static final Path PROGRAM = Path.of(System.getProperty("althing.program"));
    private static final String QUICK_COMPILER = "-XX:TieredStopAtLevel=1";

    @Test
    void theOverviewHasAChosenRowAndNamesTheOthers(@TempDir Path folder) throws IOException {
        Path page = folder.resolve("overview.md");
        var flags = List.of("--rows", "zookeeper", "--seconds", "8", "--report", page.toString());
        OverviewRun.run(flags, PROGRAM, List.of(QUICK_COMPILER), Path.of("../.."), "a machine", _ -> {});
        assertThat(page).content().contains("| ZooKeeper: writes | Althing | ", "- etcd: puts (it was not chosen");
    }

    @Test
    void aLargeMemberIsFilledRestartedAndCopied() throws IOException {
        var rows = new ArrayList<String>();
        var flags = List.of("--features", "etcd-keys", "--items", "300", "--rate-millis", "1", "--join", "yes");
        LargeData.run(flags, PROGRAM, List.of("-Xmx128m", QUICK_COMPILER), rows::add);
        assertThat(String.join("\n", rows))
                .containsPattern("items accepted \\| 300 in \\d+ s \\|")
                .containsPattern("of [1-9]\\d* pauses")
                .contains("first read after a kill", "a new member has all keys");
    }

    /// The values alone are larger than the heap. The benchmark reads random items afterwards, also
    /// after a restart, and fails if one is missing.
    @ParameterizedTest
    @ValueSource(strings = {"znodes", "redis-keys"})
    void dataThatIsLargerThanTheHeapIsAccepted(String feature) throws IOException {
        var rows = new ArrayList<String>();
        var flags = List.of("--features", feature, "--items", "20000", "--value-bytes", "4000", "--rate-millis", "1");
        LargeData.run(flags, PROGRAM, List.of("-Xmx64m", QUICK_COMPILER), rows::add);
        assertThat(String.join("\n", rows))
                .containsPattern("items accepted \\| 20,000 in \\d+ s \\|")
                .contains("blocked an event loop | 0 |");
    }
}
