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

/// Executes the section "Try it" of docs/operate/standby.md on the two clusters of `./althing up
/// --standby`. `OperatePagesTest` follows the rest of the page.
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
    void theLocalClustersCanSwitchTheirRoles() throws Exception {
        Files.createSymbolicLink(root.resolve("althing"), LauncherTest.CHECKOUT.resolve("althing"));
        String page = Files.readString(PAGE);
        Path section = Files.writeString(root.resolve("page.md"), page.substring(0, page.indexOf("## Set up")));

        assertThat(Tutorial.follow(section, root, LauncherPorts.SHORT_LIVED)).isGreaterThan(8);
    }
}
