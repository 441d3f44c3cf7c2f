package io.althing.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.client.discovery.InstanceOptions;
import io.althing.server.AlthingServer;
import io.althing.server.config.ServerConfig;
import io.althing.testkit.FreePorts;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A new cluster accepts requests to its state machines two or three seconds after its start.
class NewClusterTest {
    @Test
    void firstRequestsWaitInsteadOfBeingRefused(@TempDir Path directory) throws Exception {
        ServerConfig config = ServerConfig.of(List.of(
                "--name=first",
                "--data-dir=" + directory.resolve("first"),
                "--listen-client-urls=http://127.0.0.1:0",
                "--listen-peer-urls=http://127.0.0.1:" + FreePorts.take(1).getFirst()));
        try (AlthingServer server = AlthingServer.start(config, (reason, cause) -> {
            throw new AssertionError(reason, cause);
        })) {
            int port = server.clientAddresses().getFirst().getPort();
            try (Althing althing = Althing.connect("http://127.0.0.1:" + port)) {
                var registration = althing.services().register(InstanceOptions.of("web", "10.0.0.1", 1));
                assertThat(althing.locks().lock("first").acquire().await().isSafe())
                        .isTrue();
                assertThat(registration.started().await().isRegistered()).isTrue();
            }
        }
    }
}
