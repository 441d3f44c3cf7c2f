package io.althing.acceptance.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.testkit.process.ChildProgram;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/// Executes the runbooks in docs/operate/standby.md on the two clusters of `./althing up
/// --standby`.
@ExtendWith(LauncherPorts.class)
@Tag("thorough")
class StandbyPageTest {

    private static final Path PAGE = LauncherTest.CHECKOUT.resolve("docs/operate/standby.md");

    @TempDir
    Path root;

    @AfterEach
    void stopLauncherClusters() throws Exception {
        if (Files.exists(root.resolve(".althing"))) {
            ChildProgram.of("./althing", "down", "--erase").in(root).run();
        }
    }

    @Test
    void theRunbooksWork() throws Exception {
        Files.createSymbolicLink(root.resolve("althing"), LauncherTest.CHECKOUT.resolve("althing"));

        assertThat(Tutorial.follow(PAGE, root, LauncherPorts.SHORT_LIVED)).isGreaterThan(10);
    }
}
