package io.althing.zookeeper.failover;

import static io.althing.testkit.soak.SoakSession.await;
import static io.althing.testkit.soak.SoakSession.check;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.althing.testkit.soak.SoakClient;
import io.althing.testkit.soak.SoakSession;
import java.util.concurrent.LinkedBlockingQueue;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.retry.ExponentialBackoffRetry;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.WatchedEvent;
import org.apache.zookeeper.Watcher;

/// Creates, watches and deletes nodes with Curator. Its ephemeral node ends with the session.
public final class ZooKeeperSoakClient implements SoakClient {
    @Override
    public void run(SoakSession session) throws Exception {
        try (var curator = CuratorFrameworkFactory.builder()
                .connectString(String.join(",", session.addresses("zookeeper-listen-urls")))
                .retryPolicy(new ExponentialBackoffRetry(1_000, 3))
                .authorization("digest", (SoakSession.USER + ":" + session.token()).getBytes(UTF_8))
                .build()) {
            curator.start();
            curator.create().withMode(CreateMode.EPHEMERAL).forPath("/" + session.name());
            session.rounds(name -> {
                String path = "/" + name;
                var events = new LinkedBlockingQueue<WatchedEvent>();
                curator.create().forPath(path, name.getBytes(UTF_8));
                check(
                        new String(
                                curator.getData()
                                        .usingWatcher((Watcher) events::add)
                                        .forPath(path),
                                UTF_8),
                        name);
                curator.setData().forPath(path, new byte[1024]);
                curator.delete().forPath(path);
                await(events, event -> path.equals(event.getPath()));
            });
        }
    }
}
