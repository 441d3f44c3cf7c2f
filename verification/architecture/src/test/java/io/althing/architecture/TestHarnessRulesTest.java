package io.althing.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/// Tests start members, child processes and foreign programs in one way each.
class TestHarnessRulesTest {
    /// The simulator is left out, because the test kit is not on its class path.
    private static final Pattern TEST_CODE =
            Pattern.compile(".*/src/(test|integration|acceptance)/.*|.*/verification/(testkit|bench|chaos)/src/.*");

    /// The text of each source file of tests, by its path.
    private static final Map<String, String> SOURCES = new TreeMap<>();

    @BeforeAll
    static void readSources() throws IOException {
        for (Path file : SourceStyleTest.files(".java")) {
            if (TEST_CODE.matcher("/" + SourceStyleTest.ROOT.relativize(file)).matches()
                    && !file.endsWith("TestHarnessRulesTest.java")) {
                SOURCES.put("/" + SourceStyleTest.ROOT.relativize(file), Files.readString(file));
            }
        }
    }

    /// Returns the names of the classes that contain such code.
    ///
    /// @param ignored a pattern for the paths of files to which the rule does not apply
    private static List<String> classesWith(String code, String ignored) {
        Pattern pattern = Pattern.compile(code);
        List<String> names = new ArrayList<>();
        SOURCES.forEach((path, text) -> {
            if (!path.matches(ignored) && pattern.matcher(text).find()) {
                names.add(path.substring(path.lastIndexOf('/') + 1, path.length() - ".java".length()));
            }
        });
        return names;
    }

    @Test
    void onlyChildProgramStartsProcesses() {
        assertThat(classesWith("\\bProcessBuilder\\b|getRuntime\\(\\)\\s*\\.exec\\(", ""))
                .as("use the test kit's ChildProgram")
                .containsExactlyInAnyOrder(
                        "ChildProgram",
                        // The test kit depends on the modules of these unit tests, so they cannot use it.
                        "BareEnvironmentTest",
                        "HeapGrowthTest",
                        "ImmediateExitTest",
                        "PrerequisitesTest",
                        "LargeJournalTest",
                        "LauncherCommandsTest",
                        "ProcessRuntimeTest",
                        "ProcessesTest",
                        "SelfSignedKeys",
                        "ServerArtifactTest",
                        "ZooKeeperDataDirectoryTest");
    }

    /// The server's unit tests test its start itself. The benchmarks and chaos runs are programs
    /// that also run other systems, or give members their own disks and networks.
    @Test
    void onlyTestClusterStartsMembers() {
        String start =
                "AlthingServer\\.start\\(|(?s:\\bServerProgram\\b.*)\\.serve\\(|\"serve\",\\s*\"--|add\\(\"serve\"\\)";
        assertThat(classesWith(start, "/programs/(server|ctl)/src/test/.*|/verification/(testkit|bench|chaos)/.*"))
                .as("use the test kit's TestCluster")
                .containsExactlyInAnyOrder(
                        // These start a changed copy of the program.
                        "ArchiveTest",
                        "StartRefusalTest",
                        // It runs a start that must be refused on a full disk, and checks the exit code.
                        "FullDiskTest",
                        // Its member has exactly the settings of the systemd unit and of `ctl init`.
                        "ProductionMachine",
                        // Its member has exactly the flags that the chart generates.
                        "HelmChartTest",
                        // It only prints the arguments that the image would start a member with.
                        "EntrypointTest",

                        // Each member has its own network namespace.
                        "Site",
                        "TaskChaosTest");
    }

    @Test
    void onlyForeignProgramsSearchesThePath() {
        assertThat(classesWith("\"PATH\"[^;]*\\.split|splitAsStream\\([^;]*\"PATH\"|command -v", ""))
                .as("use the test kit's ForeignPrograms")
                .containsExactlyInAnyOrder(
                        "ForeignPrograms",
                        // These build a PATH that lacks some programs.
                        "ArchiveTest",
                        "BareEnvironmentTest");
    }
}
