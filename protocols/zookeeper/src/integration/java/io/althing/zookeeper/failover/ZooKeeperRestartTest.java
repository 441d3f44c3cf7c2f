package io.althing.zookeeper.failover;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.althing.testkit.RestartLoad;
import io.althing.testkit.RestartingCluster;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.retry.ExponentialBackoffRetry;
import org.apache.zookeeper.CreateMode;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("thorough")
class ZooKeeperRestartTest {
    @Test
    void noRequestOfCuratorFailsAndItsSessionSurvivesARollingRestart() throws Exception {
        try (var members = RestartingCluster.start("zookeeper");
                var curator = CuratorFrameworkFactory.newClient(
                        String.join(",", members.addresses("zookeeper")), new ExponentialBackoffRetry(1_000, 3))) {
            curator.start();
            // The node disappears if the session ends.
            curator.create().withMode(CreateMode.EPHEMERAL).forPath("/node");
            new RestartLoad("Curator", number -> {
                        byte[] value = ("value-" + number).getBytes(UTF_8);
                        curator.setData().forPath("/node", value);
                        assertThat(curator.getData().forPath("/node")).isEqualTo(value);
                    })
                    .during(members::step)
                    .requireNoFailure();
        }
    }
}
