package io.althing.acceptance.reach.client;

import java.nio.charset.StandardCharsets;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.jspecify.annotations.Nullable;

/// Uses ZooKeeper's own client. Its session must survive the stop of a member.
public final class ZooKeeperUse implements ClientUse {
    private static final int SESSION_MILLIS = 40_000;

    private @Nullable ZooKeeper connected;

    @Override
    public void run(Target target, String value) throws Exception {
        if (connected == null) {
            connected = new ZooKeeper(String.join(",", target.addresses(2181)), SESSION_MILLIS, _ -> {});
        }
        ZooKeeper client = connected;
        String path = "/" + target.name();
        if (client.exists(path, false) == null) {
            client.create(path, new byte[0], ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);
        }
        client.setData(path, value.getBytes(StandardCharsets.UTF_8), -1);
        Target.expect(value, () -> new String(client.getData(path, false, null), StandardCharsets.UTF_8));
    }
}
