package io.althing.compatibility.seata;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.testkit.process.DownloadedClient;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Seata's client for Go is downloaded, so this runs only with `-Dalthing.effort=2`. Version 1.2.0
/// cannot use the mode AT with any server: it asks for a serializer of undo logs that it lacks.
class SeataGoTest {
    private static final String SETTINGS = """
            seata:
              application-id: shop
              tx-service-group: default_tx_group
              service: {vgroup-mapping: {default_tx_group: althing}, grouplist: {althing: "%s"}}
            """;

    @Test
    void anActionIsConfirmedAndAnotherIsCancelled(@TempDir Path folder) throws Exception {
        String source = Files.readString(Path.of("src/test/resources/client.go"));
        var client = new DownloadedClient(folder, "client.go", source, "github.com/seata/seata-go v1.2.0");
        try (var cluster = new SeataCluster(1)) {
            Files.writeString(
                    folder.resolve("seatago.yml"),
                    SETTINGS.formatted(cluster.addresses().getFirst()));

            assertThat(client.run())
                    .contains("result: confirmed book failed: false", "result: cancelled pen failed: true");
        }
    }
}
