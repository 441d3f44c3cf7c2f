package io.althing.zookeeper.failover;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.zookeeper.AddWatchMode;
import org.apache.zookeeper.AsyncCallback.DataCallback;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.WatchedEvent;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.Stat;

/// A client of ZooKeeper with an ephemeral node, a one-shot watch that it always sets again, and a
/// persistent recursive one.
final class WatchingClient implements Watcher, AutoCloseable {
    /// Nodes whose events the persistent watch receives.
    static final String CREATED = "/created";

    /// The node with the one-shot watch.
    static final String CHANGED = "/changed";

    static final String ALIVE = "/alive";

    private final Client zooKeeper;
    private final CountDownLatch connected = new CountDownLatch(1);
    private final String ephemeral;
    private final Set<String> created = ConcurrentHashMap.newKeySet();
    private final Set<String> createdTwice = ConcurrentHashMap.newKeySet();
    private final AtomicInteger disconnections = new AtomicInteger();
    private final AtomicInteger eventsWithoutChange = new AtomicInteger();
    private volatile int version;
    private volatile boolean wentBack;
    private volatile boolean hasExpired;
    private long session;
    private long czxid;

    private WatchingClient(String servers, int timeoutMillis, String name) throws IOException {
        ephemeral = ALIVE + "/" + name;
        zooKeeper = new Client(servers, timeoutMillis, this);
    }

    static WatchingClient start(String servers, int timeoutMillis, String name) throws Exception {
        var client = new WatchingClient(servers, timeoutMillis, name);
        assertThat(client.connected.await(30, TimeUnit.SECONDS)).as("connected").isTrue();
        client.session = client.zooKeeper.getSessionId();
        var stat = new Stat();
        client.zooKeeper.create(client.ephemeral, null, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL, stat);
        client.czxid = stat.getCzxid();
        client.zooKeeper.addWatch(CREATED, AddWatchMode.PERSISTENT_RECURSIVE);
        client.watchChanges(false);
        return client;
    }

    private void watchChanges(boolean isAfterEvent) {
        DataCallback read = (code, _, _, _, stat) -> {
            if (code == KeeperException.Code.OK.intValue()) {
                wentBack |= stat.getVersion() < version;
                if (isAfterEvent && stat.getVersion() == version) {
                    eventsWithoutChange.incrementAndGet();
                }
                version = stat.getVersion();
            } else if (code == KeeperException.Code.CONNECTIONLOSS.intValue()) {
                watchChanges(isAfterEvent);
            }
        };
        zooKeeper.getData(CHANGED, this, read, null);
    }

    @Override
    public void process(WatchedEvent event) {
        switch (event.getType()) {
            case None -> {
                switch (event.getState()) {
                    case SyncConnected -> connected.countDown();
                    case Disconnected -> disconnections.incrementAndGet();
                    case Expired -> hasExpired = true;
                    default -> {}
                }
            }
            case NodeDataChanged -> watchChanges(true);
            case NodeCreated -> {
                if (!created.add(event.getPath())) {
                    createdTwice.add(event.getPath());
                }
            }
            default -> {}
        }
    }

    boolean isConnected() {
        assertThat(hasExpired).as("session of %s has expired", ephemeral).isFalse();
        return zooKeeper.getState() == ZooKeeper.States.CONNECTED;
    }

    boolean isAt(int port) {
        return zooKeeper.isAt(port);
    }

    boolean hasSeen(int latestVersion) {
        return version == latestVersion;
    }

    /// @param allCreated in order
    boolean hasSeen(List<String> allCreated) {
        return disconnections.get() > 0 || created.size() == allCreated.size();
    }

    void check(List<String> allCreated) throws Exception {
        assertThat(zooKeeper.getSessionId()).isEqualTo(session);
        Stat alive = zooKeeper.exists(ephemeral, false);
        assertThat(alive).as(ephemeral).isNotNull();
        assertThat(alive.getEphemeralOwner()).isEqualTo(session);
        assertThat(alive.getCzxid()).isEqualTo(czxid);
        assertThat(wentBack)
                .as("%s has read an older state than before", ephemeral)
                .isFalse();
        assertThat(createdTwice).as("repeated events of %s", ephemeral).isEmpty();
        assertThat(eventsWithoutChange.get()).isLessThanOrEqualTo(disconnections.get());
        if (disconnections.get() == 0) {
            assertThat(created).containsExactlyInAnyOrderElementsOf(allCreated);
        } else {
            assertThat(allCreated).containsAll(created);
        }
    }

    @Override
    public void close() {
        zooKeeper.close();
    }
}
