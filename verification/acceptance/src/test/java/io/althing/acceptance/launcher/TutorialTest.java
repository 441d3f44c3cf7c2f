package io.althing.acceptance.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.acceptance.Etcdctl;
import io.althing.testkit.process.ChildProgram;
import io.althing.testkit.process.ForeignPrograms;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/// Executes the commands of the README and of docs/start/try-failures.md.
@ExtendWith(LauncherPorts.class)
class TutorialTest {
    private static final Path PAGE = LauncherTest.CHECKOUT.resolve("docs/start/try-failures.md");

    @TempDir
    Path root;

    @AfterEach
    void stopLauncherClusters() throws Exception {
        if (Files.exists(root.resolve(".althing"))) {
            ChildProgram.of("./althing", "down", "--erase").in(root).run();
        }
    }

    @Test
    @Tag("thorough")
    void theCommandsOfThePageWork() throws Exception {
        Etcdctl.assumeInstalled();
        ForeignPrograms.find("curl");
        Files.createSymbolicLink(root.resolve("althing"), LauncherTest.CHECKOUT.resolve("althing"));
        assertThat(Tutorial.follow(PAGE, root, LauncherPorts.SHORT_LIVED)).isGreaterThan(15);
    }

    @Test
    void theTranscriptOfTheReadmeIsReal() throws Exception {
        ForeignPrograms.find("curl");
        Files.createSymbolicLink(root.resolve("althing"), LauncherTest.CHECKOUT.resolve("althing"));
        assertThat(Tutorial.follow(LauncherTest.CHECKOUT.resolve("README.md"), root, LauncherPorts.SHORT_LIVED))
                .isGreaterThan(2);
    }
}
