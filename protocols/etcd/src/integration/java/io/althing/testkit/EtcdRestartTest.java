package io.althing.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("extended")
class EtcdRestartTest {
    @Test
    void noRequestOfJetcdFailsInARollingRestart() throws Exception {
        try (var members = RestartingCluster.start();
                Client client = Client.builder()
                        .endpoints(members.cluster().endpoints())
                        .build()) {
            var key = ByteSequence.from("key", UTF_8);
            new RestartLoad("jetcd", number -> {
                        var value = ByteSequence.from("value-" + number, UTF_8);
                        client.getKVClient().put(key, value).get();
                        assertThat(client.getKVClient()
                                        .get(key)
                                        .get()
                                        .getKvs()
                                        .getFirst()
                                        .getValue())
                                .isEqualTo(value);
                    })
                    .during(members::step)
                    .requireNoFailure();
        }
    }
}
