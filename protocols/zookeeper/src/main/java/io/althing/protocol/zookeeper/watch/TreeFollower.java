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

/// The state of the tree that connections read, and the events of their watches. Both advance
/// together: a state becomes visible after its events were sent. So a watch that is set together
/// with a read fires for exactly the changes after what the read returned, and no client sees a
/// change before its event.
///
/// While there are no watches, connections read the latest published state, and changes of the tree
/// cost nothing here.
///
/// [io.althing.platform.read.StateAccess] cannot do this. It reads the latest state on other threads, which
/// may be ahead of the events, and it checks roles, whereas each node has an ACL of its own.
///
/// Belongs to the event loop of the connections, except for [#published].
public final class TreeFollower implements AutoCloseable {
    private static final int POLL_BYTES_MAX = 1 << 20;

    /// Each poll returns up to 1,000 changes, and one publication has some thousands at most.
    private static final int POLLS_MAX = 50;

    private final Member member;
    private final WatchTable watches;
    private final Executor eventLoop;
    private final Runnable interrupted;

    /// Receives the changes of the tree; null while there are no watches.
    private volatile @Nullable StoreWatcher storeWatcher;

    private @Nullable TreeSnapshot current;

    /// @param interrupted called when events were missed: all watches have to be set again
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
        // It calls back once it was found to have no more events.
        takeEvents(opened);
        if (isReplaced(member.store())) {
            // The state that is read next may be older than the first event.
            eventLoop.execute(() -> interrupt(opened));
        }
    }

    /// Whether a snapshot is replacing the store: watches have its state before the member returns it.
    private static boolean isReplaced(StoreView store) {
        return store.watches(ZooKeeperModule.NUMBER).revision() > store.revision();
    }

    /// Returns null if there are too many to read here, or some are compacted.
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

    /// The tree has changed. Called on the applying thread before anything else learns of the new
    /// state: the event loop therefore knows it before it handles the result of a write.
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
        // Otherwise it was closed meanwhile, and there were no watches.
        if (watcher.equals(storeWatcher)) {
            close();
            current = null;
            interrupted.run();
        }
    }

    private void advance(TreeSnapshot next, List<KeyEvent> keyEvents) {
        var before = current;
        if (before == null || next.revision() <= before.revision()) {
            // Read from the store after these events were published.
            return;
        }
        for (KeyEvent keyEvent : keyEvents) {
            // An event that the last watcher has also received was fired already.
            if (keyEvent.pair().modRevision() > before.revision()) {
                watches.fire(TreeEvents.of(keyEvent.pair()), before.tree(), next.tree());
            }
        }
        current = next;
    }

    /// Moves on to the latest state that may be read.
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

    /// The state of the last call of [#latest] or [#follow]: what belongs together is read from one
    /// state.
    public TreeSnapshot current() {
        var known = current;
        return known == null ? latest() : known;
    }

    /// The state to read for a watch that is set in the same task.
    public TreeSnapshot follow() {
        if (storeWatcher == null) {
            // In this order: every later change is passed on, or is in the state that is read next.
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
