package io.althing.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.testkit.RestartLoad;
import io.althing.testkit.RestartingCluster;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("extended")
class SdkRestartTest {
    @Test
    void noRequestFailsInARollingRestart() throws Exception {
        try (var members = RestartingCluster.start();
                Althing althing = members.cluster().connect()) {
            new RestartLoad("SDK", number -> {
                        althing.kv().put("key", "value-" + number).await();
                        assertThat(althing.kv()
                                        .get("key")
                                        .await()
                                        .orElseThrow()
                                        .value()
                                        .utf8())
                                .isEqualTo("value-" + number);
                    })
                    .during(members::step)
                    .requireNoFailure();
        }
    }
}
