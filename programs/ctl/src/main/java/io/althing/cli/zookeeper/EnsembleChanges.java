package io.althing.cli.zookeeper;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.time.Duration;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.apache.zookeeper.WatchedEvent;
import org.apache.zookeeper.Watcher;

/// Collects the paths of the nodes that have changed in an ensemble. Thread-safe.
final class EnsembleChanges implements Watcher {
    /// The maximum number of collected paths. If more nodes change, the whole tree is compared
    /// again instead.
    private static final int PATHS_MAX = 50_000;

    /// Guards all fields.
    private final ReentrantLock lock = new ReentrantLock();

    private final Condition changed = lock.newCondition();

    @GuardedBy("lock")
    private SortedSet<String> paths = new TreeSet<>();

    @GuardedBy("lock")
    private boolean isConnected;

    @GuardedBy("lock")
    private boolean isIncomplete;

    /// The changes since the previous call of [#take].
    ///
    /// @param paths the changed paths, sorted so that parents come before their children
    /// @param isIncomplete whether changes may be missing, because the connection was lost or there
    ///     were too many
    record Batch(SortedSet<String> paths, boolean isIncomplete) {}

    @Override
    public void process(WatchedEvent event) {
        lock.lock();
        try {
            switch (event.getType()) {
                case None -> {
                    isConnected = event.getState() == Event.KeeperState.SyncConnected;
                    isIncomplete |= !isConnected;
                }
                case NodeDataChanged -> add(event.getPath());
                case NodeCreated, NodeDeleted -> {
                    add(event.getPath());
                    // The parent has changed too, because its Stat counts the changes to its children.
                    add(ZnodeSource.parent(event.getPath()));
                }
                default -> {
                    // ZooKeeper does not send the other event types to recursive watches.
                }
            }
            changed.signalAll();
        } finally {
            lock.unlock();
        }
    }

    @GuardedBy("lock")
    private void add(String path) {
        if (paths.size() >= PATHS_MAX) {
            isIncomplete = true;
        } else if (!path.equals(ZnodeSource.CONFIG)) {
            paths.add(path);
        }
    }

    /// Waits until the client is connected. Returns false if the timeout passes first.
    boolean awaitConnection(Duration timeout) {
        lock.lock();
        try {
            long left = timeout.toNanos();
            while (!isConnected && left > 0) {
                left = changed.awaitNanos(left);
            }
            return isConnected;
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return false;
        } finally {
            lock.unlock();
        }
    }

    /// Waits until there are changes or the timeout has passed, and then removes and returns the
    /// collected changes.
    Batch take(Duration timeout) throws InterruptedException {
        lock.lock();
        try {
            long left = timeout.toNanos();
            while (paths.isEmpty() && !isIncomplete && left > 0) {
                left = changed.awaitNanos(left);
            }
            Batch batch = new Batch(paths, isIncomplete);
            paths = new TreeSet<>();
            isIncomplete = false;
            return batch;
        } finally {
            lock.unlock();
        }
    }
}
