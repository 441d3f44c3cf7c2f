package io.althing.protocol.zookeeper.watch;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.althing.feature.zookeeper.state.TreeEvents;
import io.althing.feature.zookeeper.state.ZooKeeperModule;
import io.althing.node.Member;
import io.althing.platform.concurrent.Background;
import io.althing.platform.read.CacheFirstReads;
import io.althing.protocol.zookeeper.wire.ResponseEncoder;
import io.althing.store.StoreView;
import io.althing.store.auth.Caller;
import io.althing.store.auth.User;
import io.althing.store.data.KeyRange;
import io.althing.store.engine.EngineClosedException;
import io.althing.store.module.VersionCompactedException;
import io.althing.store.watch.KeyEvent;
import io.althing.store.watch.StoreWatcher;
import io.althing.store.watch.StoreWatcher.PollResult;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/// Provides the state of the tree that connections read, and fires the watch events for its
/// changes. A new state becomes visible only after its events were sent. So a watch that is set by
/// a read fires for exactly the changes after that read, and no client sees a change before its
/// event.
///
/// While there are no watches, connections read the latest published state, and changes of the tree
/// cost nothing here.
///
/// [io.althing.platform.read.StateAccess] cannot be used instead. It reads the latest state on
/// other threads, which may be ahead of the events. It also checks only roles, whereas each node
/// has its own ACL.
///
/// Use this class only on the event loop of the connections. Only [#published] runs on another
/// thread.
public final class TreeFollower implements AutoCloseable {
    private static final int POLL_BYTES_MAX = 1 << 20;

    /// The most polls in one attempt to read the pending events. A poll returns up to 1,000
    /// changes, and one published state has a few thousand at most.
    private static final int POLLS_MAX = 50;

    private final Member member;
    private final CacheFirstReads reads;
    private final ResponseEncoder encoder;
    private final WatchTable watches;
    private final Executor eventLoop;
    private final Runnable interrupted;

    /// Receives the changes of the tree; null while there are no watches.
    private volatile @Nullable StoreWatcher storeWatcher;

    private @Nullable TreeSnapshot current;

    /// The newest state that is [#current] or is on its way to the event loop, while changes are
    /// followed. The ACLs of deleted nodes are read from it.
    @GuardedBy("this")
    private @Nullable TreeSnapshot newest;

    private boolean isRefreshing;

    /// @param interrupted called when events were lost, so that clients must set all their watches
    ///     again
    public TreeFollower(
            Member member,
            CacheFirstReads reads,
            ResponseEncoder encoder,
            WatchTable watches,
            Executor eventLoop,
            Runnable interrupted) {
        this.member = member;
        this.reads = reads;
        this.encoder = encoder;
        this.watches = watches;
        this.eventLoop = eventLoop;
        this.interrupted = interrupted;
    }

    private void open() {
        synchronized (this) {
            newest = null;
        }
        var opened = member.store()
                .watches(ZooKeeperModule.NUMBER)
                .open(KeyRange.single(TreeEvents.KEY), 0, true, false, false, this::published);
        storeWatcher = opened;
        // Poll once: the watcher only calls back after a poll has found no more events.
        takeEvents(opened);
        if (isReplaced(member.store())) {
            // A snapshot is replacing the store, so the state that is read next may be older than the first event.
            // Make the clients set their watches again.
            eventLoop.execute(() -> interrupt(opened));
        }
    }

    /// Returns whether a snapshot is replacing the store. During the replacement, the store's
    /// watches are already at the snapshot's revision while the member still returns the old state.
    private static boolean isReplaced(StoreView store) {
        return store.watches(ZooKeeperModule.NUMBER).revision() > store.revision();
    }

    /// Returns all pending events of the watcher, or null if there are too many or some have been
    /// compacted.
    private static @Nullable List<KeyEvent> takeEvents(StoreWatcher from) {
        var keyEvents = new ArrayList<KeyEvent>();
        for (int i = 0; i < POLLS_MAX; i++) {
            switch (from.poll(POLL_BYTES_MAX)) {
                case PollResult.Events events -> {
                    keyEvents.addAll(events.keyEvents());
                    if (events.isAll()) {
                        return keyEvents;
                    }
                }
                case PollResult.NoEvents _ -> {
                    return from.isSynced() ? keyEvents : null;
                }
                case PollResult.Compacted _ -> {
                    return null;
                }
            }
        }
        return null;
    }

    /// Passes a change of the tree to the event loop. It is called on the applying thread before
    /// anything else learns of the new state. So the event loop receives the new state before it
    /// handles the result of a write.
    private void published() {
        var watcher = storeWatcher;
        if (watcher == null) {
            return;
        }
        var store = member.store();
        var keyEvents = isReplaced(store) ? null : takeEvents(watcher);
        TreeSnapshot next = TreeSnapshot.of(store);
        var changes = keyEvents == null ? null : changes(keyEvents, next);
        eventLoop.execute(changes == null ? () -> interrupt(watcher) : () -> advance(next, changes));
    }

    /// Returns the watch events that lead to a new state, or null if the previous state can no
    /// longer be read. The applying thread has just used these nodes, so they are usually cached.
    private @Nullable List<TreeChanges.Change> changes(List<KeyEvent> keyEvents, TreeSnapshot next) {
        TreeSnapshot before = replaceNewest(next);
        try {
            var changes = new TreeChanges(encoder, before.tree(), next.tree());
            return keyEvents.stream().map(changes::of).toList();
        } catch (VersionCompactedException | EngineClosedException _) {
            return null;
        }
    }

    /// Records a state as [#newest] unless that is newer, and returns the earlier value, or `next`
    /// if there was none.
    @CanIgnoreReturnValue
    private synchronized TreeSnapshot replaceNewest(TreeSnapshot next) {
        TreeSnapshot before = newest == null ? next : newest;
        newest = before.revision() > next.revision() ? before : next;
        return before;
    }

    private void interrupt(StoreWatcher watcher) {
        // If this is no longer the current watcher, it was closed because no watches were left, and nothing was
        // lost.
        if (watcher.equals(storeWatcher)) {
            close();
            current = null;
            interrupted.run();
        }
    }

    private void advance(TreeSnapshot next, List<TreeChanges.Change> changes) {
        var before = current;
        if (before == null || next.revision() <= before.revision()) {
            // The current state was read after these events were published, so it already includes them.
            return;
        }
        for (TreeChanges.Change change : changes) {
            // Skip events that the current state already includes. The previous watcher may have fired them.
            if (change.revision() > before.revision()) {
                change.events().forEach(watches::fire);
            }
        }
        current = next;
    }

    /// Advances to the latest state that connections may read, and returns it.
    public TreeSnapshot latest() {
        if (storeWatcher != null && watches.isEmpty()) {
            close();
        }
        var known = current;
        if (known == null || storeWatcher == null && !known.isLatestOf(member.store())) {
            known = TreeSnapshot.of(member.store());
            current = known;
        }
        return known;
    }

    /// Returns the current state without advancing it, so that related reads in one task see the
    /// same state.
    public TreeSnapshot current() {
        var known = current;
        return known == null ? latest() : known;
    }

    /// Starts following the changes of the tree, if necessary, and returns the current state. Use
    /// this state for a read that sets a watch in the same task.
    public TreeSnapshot follow() {
        if (storeWatcher == null) {
            // Open the watcher before reading the state, so that every change is either in the state or arrives as
            // an event.
            open();
            current = firstSnapshot();
        }
        return current();
    }

    /// Holds the lock, so that [#published] cannot miss the state that precedes its events.
    private synchronized TreeSnapshot firstSnapshot() {
        TreeSnapshot first = TreeSnapshot.of(member.store());
        replaceNewest(first);
        return first;
    }

    /// Replaces the current state by the latest published state if the tree is the same in both.
    /// The store deletes the pages of old states, also while only sessions change and no event
    /// arrives. So this must be called every few seconds.
    public void refresh() {
        TreeSnapshot known = latest();
        if (isRefreshing || known.isLatestOf(member.store())) {
            return;
        }
        isRefreshing = true;
        // Compare on the event loop, because the current state may advance during the read.
        Background.logFailure(reads.read(Caller.of(User.ROOT), () -> {
                    var latest = TreeSnapshot.of(member.store());
                    return new Candidate(latest, latest.tree().lastChangeRevision());
                })
                .whenCompleteAsync((candidate, _) -> adopt(candidate), eventLoop));
    }

    private record Candidate(TreeSnapshot state, long lastChangeRevision) {}

    private void adopt(@Nullable Candidate candidate) {
        isRefreshing = false;
        var known = current;
        if (candidate != null
                && known != null
                && candidate.lastChangeRevision <= known.revision()
                && known.revision() <= candidate.state.revision()) {
            current = candidate.state;
            replaceNewest(candidate.state);
        }
    }

    @Override
    public void close() {
        var watcher = storeWatcher;
        storeWatcher = null;
        if (watcher != null) {
            watcher.close();
        }
    }
}
