package io.althing.cli.zookeeper;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.time.Duration;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.apache.zookeeper.WatchedEvent;
import org.apache.zookeeper.Watcher;

/// Collects which nodes of an ensemble changed. Thread-safe.
final class EnsembleChanges implements Watcher {
    /// More than these are read again with the whole tree.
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

    /// What changed since the last call.
    ///
    /// @param paths ordered, so that parents come first
    /// @param isIncomplete whether more may have changed: the connection was lost, or there were too
    ///     many changes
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
                    // Its Stat counts the changes of its children.
                    add(ZnodeSource.parent(event.getPath()));
                }
                default -> {
                    // Not sent to recursive watches.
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

    /// Returns false if there is no connection in time.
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

    /// Returns the changes, as soon as there are some, or after `timeout`.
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
