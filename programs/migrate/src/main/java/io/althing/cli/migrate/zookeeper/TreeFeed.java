package io.althing.cli.migrate.zookeeper;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import com.google.protobuf.ByteString;
import io.althing.cli.migrate.engine.NameFeed;
import io.althing.cli.migrate.engine.Waits;
import io.etcd.jetcd.api.Event;
import java.io.IOException;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Predicate;
import org.apache.zookeeper.AddWatchMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.WatchedEvent;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.ZooKeeper;

/// The changes of a subtree of ZooKeeper, from a persistent recursive watch. The client sets such a
/// watch again after a reconnect, but the server does not send the events in between. So any loss
/// of the connection ends the feed. If the clients are just being switched to the cluster, that
/// attempt is given up.
final class TreeFeed implements NameFeed, Watcher {
    private final Ensemble ensemble;
    private final ZooKeeper client;
    private final String root;
    private final Predicate<String> isCopied;

    @GuardedBy("this")
    private Set<ByteString> paths = new HashSet<>();

    @GuardedBy("this")
    private boolean isLost;

    private TreeFeed(Ensemble ensemble, ZooKeeper client, String root, Predicate<String> isCopied) {
        this.ensemble = ensemble;
        this.client = client;
        this.root = root;
        this.isCopied = isCopied;
    }

    static TreeFeed open(Ensemble ensemble, String root, Predicate<String> isCopied) throws IOException {
        return ensemble.call(client -> {
            var feed = new TreeFeed(ensemble, client, root, isCopied);
            try {
                client.addWatch(root, feed, AddWatchMode.PERSISTENT_RECURSIVE);
            } catch (KeeperException.UnimplementedException e) {
                throw new IOException("this ZooKeeper cannot report its changes: upgrade it to 3.6", e);
            }
            return feed;
        });
    }

    static String parent(String path) {
        return path.substring(0, Math.max(1, path.lastIndexOf('/')));
    }

    @Override
    public synchronized void process(WatchedEvent event) {
        if (event.getType() == Event.EventType.None) {
            isLost |= event.getState() != Event.KeeperState.SyncConnected
                    && event.getState() != Event.KeeperState.SaslAuthenticated;
        } else if (paths.size() >= NAMES_MAX) {
            isLost = true;
        } else {
            add(event.getPath());
            if (event.getType() != Event.EventType.NodeDataChanged) {
                // The parent's Stat has the next sequence number.
                add(parent(event.getPath()));
            }
        }
    }

    @GuardedBy("this")
    private void add(String path) {
        if (isCopied.test(path)) {
            paths.add(ByteString.copyFromUtf8(path));
        }
    }

    @Override
    public Set<ByteString> take(boolean isComplete) throws IOException {
        if (isComplete) {
            ensemble.call(current -> Waits.result(ensemble.sync(current)));
        }
        synchronized (this) {
            if (isLost || !client.getState().isAlive()) {
                throw new Lost("the connection to ZooKeeper was lost, and with it events");
            }
            Set<ByteString> taken = paths;
            paths = new HashSet<>();
            return taken;
        }
    }

    @Override
    public void close() {
        client.removeWatches(root, this, WatcherType.Any, true, (_, _, _) -> {}, null);
    }
}
