package io.althing.compatibility.seata;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.testkit.TestCluster;
import io.althing.testkit.process.DownloadedClient;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Seata's client for Go is downloaded, so this runs only with `-Dalthing.effort=2`. Version 1.2.0
/// cannot use the mode AT with any server: it asks for a serializer of undo logs that it lacks.
class SeataGoTest {
    /// The client loses the response to its request N if it sends its heartbeat N meanwhile. By default it sends
    /// one each second, which hits one of the first requests on a busy machine.
    private static final String SETTINGS = """
            seata:
              application-id: shop
              tx-service-group: default_tx_group
              service: {vgroup-mapping: {default_tx_group: althing}, grouplist: {althing: "%s"}}
              getty: {session: {cron-period: 30s}}
            """;

    @ParameterizedTest
    @ValueSource(strings = {"v1.1.0", "v1.2.0"})
    void anActionIsConfirmedAndAnotherIsCancelled(String version, @TempDir Path folder) throws Exception {
        String source = Files.readString(Path.of("../../protocols/seata/src/integration/resources/client.go"));
        var client = new DownloadedClient(folder, "client.go", source, "github.com/seata/seata-go " + version);
        try (var cluster = TestCluster.inJvm(1).withProtocols("seata").startAll()) {
            Files.writeString(
                    folder.resolve("seatago.yml"),
                    SETTINGS.formatted(cluster.protocolAddresses("seata").getFirst()));

            // The commit is the client's fifth request, and in the third run it causes the member's fifth call.
            for (int run = 0; run < 3; run++) {
                assertThat(client.run())
                        .contains("result: confirmed book failed: false", "result: cancelled pen failed: true")
                        .doesNotContainPattern("wait resp timeout.*GlobalCommitRequest");
            }
        }
    }
}
