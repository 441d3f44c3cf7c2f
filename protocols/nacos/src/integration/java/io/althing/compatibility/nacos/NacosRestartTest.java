package io.althing.compatibility.nacos;

import io.althing.testkit.RestartingCluster;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("thorough")
class NacosRestartTest {
    @Test
    void noRequestFailsInARollingRestart() throws Exception {
        try (var members = RestartingCluster.start("nacos")) {
            ClientVersion.NACOS_3.run(
                    RestartProgram.class, String.join(",", members.addresses("nacos")), members::step);
        }
    }
}
