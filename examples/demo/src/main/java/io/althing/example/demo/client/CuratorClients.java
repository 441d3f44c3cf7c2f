package io.althing.example.demo.client;

import io.althing.example.demo.scene.KeysScene;
import io.althing.example.demo.scene.LockScene;
import io.althing.example.demo.scene.Waiting;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.retry.ExponentialBackoffRetry;
import org.apache.zookeeper.KeeperException;

/// Implements the scenes' calls with Curator, using one ZooKeeper session.
public final class CuratorClients implements KeysScene.KeyClient {
    private final CuratorFramework curator;

    public CuratorClients(String connectString) {
        curator = CuratorFrameworkFactory.newClient(connectString, new ExponentialBackoffRetry(100, 5));
        curator.start();
    }

    public LockScene.Mutex mutex(String path) {
        var mutex = new InterProcessMutex(curator, path);
        return work -> {
            if (!mutex.acquire(Waiting.CALL_LIMIT.toSeconds(), TimeUnit.SECONDS)) {
                throw new TimeoutException("the lock " + path + " was not granted");
            }
            try {
                work.run();
            } finally {
                mutex.release();
            }
        };
    }

    @Override
    public void put(String key, String value) throws Exception {
        curator.create()
                .orSetData()
                .creatingParentsIfNeeded()
                .forPath("/" + key, value.getBytes(StandardCharsets.UTF_8));
    }

    @Override
    public Optional<String> get(String key) throws Exception {
        try {
            return Optional.of(new String(curator.getData().forPath("/" + key), StandardCharsets.UTF_8));
        } catch (KeeperException.NoNodeException _) {
            return Optional.empty();
        }
    }
}
