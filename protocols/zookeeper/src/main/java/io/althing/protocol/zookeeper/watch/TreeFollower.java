package io.althing.protocol.zookeeper.watch;

import io.althing.feature.zookeeper.state.TreeEvents;
import io.althing.feature.zookeeper.state.ZooKeeperModule;
import io.althing.node.Member;
import io.althing.store.StoreView;
import io.althing.store.data.KeyRange;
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
    private final WatchTable watches;
    private final Executor eventLoop;
    private final Runnable interrupted;

    /// Receives the changes of the tree; null while there are no watches.
    private volatile @Nullable StoreWatcher storeWatcher;

    private @Nullable TreeSnapshot current;

    /// @param interrupted called when events were lost, so that clients must set all their watches
    ///     again
    public TreeFollower(Member member, WatchTable watches, Executor eventLoop, Runnable interrupted) {
        this.member = member;
        this.watches = watches;
        this.eventLoop = eventLoop;
        this.interrupted = interrupted;
    }

    private void open() {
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
        if (keyEvents == null) {
            eventLoop.execute(() -> interrupt(watcher));
        } else {
            var next = TreeSnapshot.of(store);
            eventLoop.execute(() -> advance(next, keyEvents));
        }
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

    private void advance(TreeSnapshot next, List<KeyEvent> keyEvents) {
        var before = current;
        if (before == null || next.revision() <= before.revision()) {
            // The current state was read after these events were published, so it already includes them.
            return;
        }
        for (KeyEvent keyEvent : keyEvents) {
            // Skip events that the current state already includes. The previous watcher may have fired them.
            if (keyEvent.pair().modRevision() > before.revision()) {
                watches.fire(TreeEvents.of(keyEvent.pair()), before.tree(), next.tree());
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
        if (known == null
                || storeWatcher == null && known.revision() != member.store().revision()) {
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
            current = TreeSnapshot.of(member.store());
        }
        return current();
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
