package io.althing.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.server.config.ProtocolFlags;
import java.net.URI;
import org.junit.jupiter.api.Test;

class LoopbackPortsTest {
    /// Otherwise a test could take a port that a test of the launcher needs at the same time.
    @Test
    void theLaunchersPortOfEachProtocolIsLeftFree() {
        assertThat(ProtocolFlags.all().stream()
                        .map(flag -> flag.setting().defaultValue())
                        .filter(value -> value.matches("\\w+://127\\.0\\.0\\.1:\\d+"))
                        .map(url -> URI.create(url).getPort() + 10_000))
                .isNotEmpty()
                .allMatch(LoopbackPorts::isOfLauncher);
    }
}
