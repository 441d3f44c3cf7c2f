package io.althing.acceptance.hostile;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.bench.harness.BenchCluster;
import io.althing.bench.harness.Benchmark;
import io.althing.bench.harness.LoadSettings;
import io.althing.bench.harness.Turn;
import io.althing.bench.load.Benchmarks;
import io.althing.bench.system.AlthingSystem;
import io.althing.testkit.process.ChildProgram;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Runs members as the image does, each in a cgroup with a memory limit.
@Timeout(600)
class ContainerMemoryTest {
    private static final Path PROGRAM = Path.of(System.getProperty("althing.program"));

    private final List<MemoryCgroup> cgroups = new ArrayList<>();

    @TempDir
    Path folder;

    @AfterEach
    void removeCgroups() throws IOException {
        for (MemoryCgroup cgroup : cgroups) {
            cgroup.close();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "0::/, memory.max, 536870912, -XX:MaxRAM=320m",
        "0::/pod/member, pod/memory.max, 805306368, -XX:MaxRAM=672m",
        "0::/member, member/memory.max, 1073741824, ''",
        "0::/, memory.max, max, ''",
        "4:memory:/docker/hidden, memory/memory.limit_in_bytes, 536870912, -XX:MaxRAM=320m",
        "4:memory:/, memory/memory.limit_in_bytes, 9223372036854771712, ''"
    })
    void theDefaultHeapFollowsTheLimit(String cgroup, String file, String limit, String option) throws IOException {
        Files.writeString(Files.createDirectories(folder.resolve("proc/self")).resolve("cgroup"), cgroup + "\n");
        Path limitFile = folder.resolve("sys/fs/cgroup").resolve(file);
        Files.createDirectories(limitFile.getParent());
        Files.writeString(limitFile, limit + "\n");
        String script = ". \"$0/default-heap.sh\"; choose_default_heap \"$1\"; echo $default_heap";

        assertThat(ChildProgram.of("sh", "-uc", script, PROGRAM.toString(), folder.toString())
                        .run()
                        .orThrow())
                .isEqualToNormalizingWhitespace("-XX:MaxRAMPercentage=50 " + option);
    }

    @Test
    @Tag("thorough")
    void oneMemberSurvivesTheMixedLoadIn512Mib() throws Exception {
        runMixedLoad(1, 512);
    }

    @Test
    @Tag("thorough")
    void threeMembersSurviveTheMixedLoadIn512MibEach() throws Exception {
        runMixedLoad(3, 512);
    }

    @Test
    @Tag("thorough")
    void oneMemberSurvivesTheMixedLoadIn1Gib() throws Exception {
        runMixedLoad(1, 1024);
    }

    private void runMixedLoad(int members, int limitMib) throws Exception {
        for (int i = 0; i < members; i++) {
            cgroups.add(MemoryCgroup.create(limitMib));
        }
        String entrypoint =
                Files.readString(Path.of("../../ops/image/entrypoint")).replace("/opt/althing", PROGRAM.toString());
        Benchmark mixed = Benchmarks.named("mixed");
        BenchCluster cluster = AlthingSystem.start(
                folder,
                members,
                mixed.protocols(),
                member -> ChildProgram.of("sh", "-c", entrypoint, "entrypoint")
                        .wrappedIn(cgroups.get(member).wrapper())
                        .environment("PATH", System.getProperty("java.home") + "/bin:" + System.getenv("PATH"))
                        .environment("MALLOC_ARENA_MAX", "2"));
        try (var _ = cluster.processes()) {
            try {
                // The load fails if more than 1 % of its requests at the fixed rates fail.
                Turn.run(
                        cluster,
                        folder,
                        mixed.load(),
                        mixed.defaults().with(LoadSettings.of("--settle 10 --seconds 10")));
            } finally {
                for (MemoryCgroup cgroup : cgroups) {
                    assertThat(cgroup.kills()).as("kills by the kernel").isZero();
                    assertThat(cgroup.anonymousMib())
                            .as("the member still runs in its cgroup")
                            .isGreaterThan(100);
                }
            }
        }
    }
}
