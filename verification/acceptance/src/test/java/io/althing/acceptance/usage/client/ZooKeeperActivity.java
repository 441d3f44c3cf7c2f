package io.althing.acceptance.usage.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.retry.RetryOneTime;
import org.apache.zookeeper.Watcher;
import org.jspecify.annotations.Nullable;

/// Uses Curator.
public final class ZooKeeperActivity implements KnownActivity {
    private @Nullable CuratorFramework connected;

    @Override
    public void play(Player player) throws Exception {
        CuratorFramework client = CuratorFrameworkFactory.builder()
                .connectString(player.address("zookeeper"))
                .authorization("digest", (player.user() + ":" + Player.PASSWORD).getBytes(UTF_8))
                .connectionTimeoutMs(Player.TIMEOUT_MILLIS)
                .ensembleTracker(false)
                .retryPolicy(new RetryOneTime(100))
                .build();
        connected = client;
        client.start();
        client.create().forPath("/shop/zookeeper");
        client.create().forPath("/shop/zookeeper/hot");
        client.create().forPath("/shop/zookeeper/data");
        Player.repeat(WRITES - 1, () -> client.setData().forPath("/shop/zookeeper/data"));
        Player.repeat(READS, () -> client.getData().forPath("/shop/zookeeper/data"));
        client.checkExists().usingWatcher((Watcher) _ -> {}).forPath("/shop/zookeeper/followed");
        new InterProcessMutex(client, "/shop/zookeeper/lock").acquire();
        Player.inBackground(() -> new InterProcessMutex(client, "/shop/zookeeper/lock").acquire(1, TimeUnit.HOURS));
        Player.expectRefusal(() -> client.getData().forPath("/bank/secret"));
    }

    @Override
    public void causeLoad() throws Exception {
        CuratorFramework client = Objects.requireNonNull(connected);
        Player.repeat(HOT_ZNODE_READS, () -> client.getData().inBackground().forPath("/shop/zookeeper/hot"));
        // Responses come in the order of the requests, so this read waits for all earlier ones.
        client.getData().forPath("/shop/zookeeper/data");
    }
}
