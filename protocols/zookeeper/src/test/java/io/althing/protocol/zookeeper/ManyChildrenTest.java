package io.althing.protocol.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Map;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooDefs;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class ManyChildrenTest {
    @Test
    @Tag("extended")
    void aListOfChildrenThatIsTooLargeIsRefusedAndTheSessionGoesOn() throws Exception {
        try (var server = new ZooKeeperFixture(Map.of())) {
            var client = server.client();
            String padding = "x".repeat(60_000);
            for (int i = 0; i < 560; i++) {
                client.create("/" + i + padding, new byte[0], ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
            }

            assertThatThrownBy(() -> client.getChildren("/", false))
                    .isInstanceOf(KeeperException.MarshallingErrorException.class);
            assertThat(client.exists("/0" + padding, false)).isNotNull();
        }
    }
}
