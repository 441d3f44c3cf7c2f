package io.althing.feature.kubernetes.webhook;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.althing.platform.OutboundThreads;
import io.althing.platform.TargetNetworks;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class WebhookSharesTest {
    @Test
    void aTeamWhoseLookupsAndCallsHangLeavesSomeOfBothForAnother() {
        var nameServer = new CompletableFuture<Boolean>();
        try (var threads = new OutboundThreads()) {
            var transport = new HttpsTransport(threads, TargetNetworks.NONE, namespace -> namespace);
            Function<String, CompletableFuture<byte[]>> call = namespace -> transport.send(
                    new WebhookTransport.Target("127.0.0.1", 1, "hook", ""),
                    new WebhookTransport.Post("/", new byte[0], namespace),
                    Duration.ofSeconds(30));
            IntStream.range(0, 100).forEach(_ -> threads.lookups("shop").execute(nameServer::join));

            assertThat(Stream.generate(() -> call.apply("shop"))
                            .limit(300)
                            .filter(each -> !each.isDone())
                            .count())
                    .isEqualTo(224);

            // This error shows that the call got a slot, and that its host was looked up.
            assertThatThrownBy(call.apply("bank")::join).hasMessageContaining("--webhook-networks");
        } finally {
            nameServer.complete(true);
        }
    }
}
