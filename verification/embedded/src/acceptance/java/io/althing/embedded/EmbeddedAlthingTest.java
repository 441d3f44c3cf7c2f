package io.althing.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.client.Althing;
import io.althing.client.AlthingOptions;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/// The annotation in plain JUnit, without Spring. [CheckoutServer] must come first, because JUnit
/// calls the extensions in the order of their annotations.
@Timeout(300)
@ExtendWith(CheckoutServer.class)
@EmbeddedAlthing(reset = true, flags = "--protocols=redis")
class EmbeddedAlthingTest {
    /// Without the reset, the second repetition would find the key of the first.
    @RepeatedTest(2)
    void eachTestBeginsWithAnEmptyCluster(EmbeddedCluster cluster) {
        try (var client = Althing.connect(
                List.of(cluster.endpoints().getFirst().toString()),
                AlthingOptions.defaults().timeout(Duration.ofMinutes(2)))) {
            assertThat(client.kv().get("order").await()).isEmpty();

            client.kv().put("order", "1").await();

            assertThat(client.kv().get("order").await()).isPresent();
        }
    }
}
