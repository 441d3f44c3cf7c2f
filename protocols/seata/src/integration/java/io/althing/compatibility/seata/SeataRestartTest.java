package io.althing.compatibility.seata;

import io.althing.testkit.RestartingCluster;
import io.althing.testkit.TestCluster;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The client finds the members in the Nacos registry, in which they register themselves.
@Tag("thorough")
class SeataRestartTest {
    @Test
    void transactionsCommitInARollingRestart() throws Exception {
        var cluster = TestCluster.inJvm(
                        RestartingCluster.MEMBERS, "--seata-registries=nacos", "--seata-cluster=althing")
                .withProtocols("seata", "nacos");
        try (var members = new RestartingCluster(cluster.startAll())) {
            var settings = Map.of(
                    "registry.type", "nacos",
                    "registry.nacos.serverAddr", String.join(",", members.addresses("nacos")),
                    "registry.nacos.group", "SEATA_GROUP",
                    "nacos.logging.default.config.enabled", "false",
                    "JM.SNAPSHOT.PATH", "target/nacos-files",
                    "JM.LOG.PATH", "target/nacos-files");
            SeataClient.runWith(settings, RestartProgram.class, members::step);
        }
    }
}
