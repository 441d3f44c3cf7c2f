package io.althing.store.watch;

import io.althing.store.engine.EngineClosedException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A watcher that belongs to a [WatchGroup]. While it keeps up with the writes, its position is a
/// link in the group's chain of changes. When it falls behind, its position is a revision, and it
/// catches up from the recent revisions in memory or from the store.
///
/// To join the chain without a gap or a duplicate, the watcher reads two revisions in this order:
/// that of the [WatchHub], and then, under the group's lock, that of the chain's last link. It may
/// join once it has delivered everything up to both. All later links are newer than both, because
/// the hub raises its revision only after it has appended to all chains.
final class GroupWatcher implements StoreWatcher {
    private static final int MAX_REVISIONS = 1_000;

    /// The maximum number of revisions that one poll scans without finding a match.
    private static final int MAX_LOOKED_AT = 10_000;

    private final WatchHub hub;
    private final WatchGroup group;
    private final boolean withPrevious;
    private final long startRevision;
    private final long openedAt;
    private final Runnable onReady;

    /// The position of this watcher in the group's list of watchers. The group sets it.
    int slot;

    /// The position of this watcher in the group's list of waiting watchers. The group sets it.
    int waitingSlot;

    // Guarded by the group's lock.
    private WatchGroup.@Nullable Link place;
    private long nextRevision;
    private long deliveredRevision;
    private boolean isWaiting;
    private boolean isClosed;

    GroupWatcher(WatchHub hub, WatchGroup group, long startRevision, boolean withPrevious, Runnable onReady) {
        this.hub = hub;
        this.group = group;
        this.withPrevious = withPrevious;
        this.onReady = onReady;
        this.openedAt = hub.revision();
        this.nextRevision = startRevision == 0 ? openedAt + 1 : startRevision;
        this.startRevision = startRevision;
        synchronized (group) {
            join();
        }
    }

    /// Returns whether this watcher is off the chain and has revisions to catch up on. The caller
    /// holds the group's lock.
    boolean isBehind() {
        return place == null && nextRevision <= hub.revision();
    }

    /// Returns how many events in the chain this watcher has not yet taken. The caller holds the
    /// group's lock.
    long pendingEvents(WatchGroup.Link tail) {
        return place == null ? 0 : tail.endEvents - place.endEvents;
    }

    void wake() {
        onReady.run();
    }

    @Override
    public PollResult poll(int maxBytes) {
        var taken = new ArrayList<RevisionChanges>();
        boolean isAll = false;
        synchronized (group) {
            var at = place;
            if (at != null) {
                long published = hub.revision();
                at = take(at, taken, maxBytes);
                isAll = at.next == null;
                if (taken.isEmpty()) {
                    return waitForMore(published);
                }
                if (isAll) {
                    // Register as waiting now, which saves another poll that would find nothing.
                    waitForMore(published);
                }
            }
        }
        return taken.isEmpty()
                ? catchUp(maxBytes)
                : deliver(taken, taken.getLast().revision(), isAll);
    }

    /// Adds the next links of the chain to `taken`, moves this watcher to the last of them, and
    /// returns that link. The caller holds the group's lock.
    private WatchGroup.Link take(WatchGroup.Link from, List<RevisionChanges> taken, int maxBytes) {
        long bytes = 0;
        var link = from;
        while (link.next != null && taken.size() < MAX_REVISIONS && (taken.isEmpty() || bytes < maxBytes)) {
            link = link.next;
            if (link.matched.revision() >= nextRevision) {
                taken.add(link.matched);
                bytes += link.matched.sizeBytes();
                nextRevision = link.matched.revision() + 1;
            }
        }
        place = link;
        return link;
    }

    /// Notes that the group has taken this watcher off its waiting list to wake it. The caller
    /// holds the group's lock.
    void taken() {
        isWaiting = false;
    }

    /// Registers this watcher to be woken by the next event. The caller holds the group's lock, and
    /// must have read `published` before it looked at the end of the chain.
    private PollResult waitForMore(long published) {
        nextRevision = Math.max(nextRevision, published + 1);
        if (!isWaiting) {
            isWaiting = true;
            group.addWaiting(this);
        }
        return new PollResult.NoEvents(Math.max(published, deliveredRevision));
    }

    private PollResult catchUp(int maxBytes) {
        for (int lookedAt = 0; lookedAt < MAX_LOOKED_AT; ) {
            var changeHistory = hub.history();
            long published = hub.revision();
            long from;
            long covered;
            synchronized (group) {
                if (group.isDisplaced) {
                    return new PollResult.Compacted(published + 1);
                }
                from = nextRevision;
                if (join()) {
                    return waitForMore(published);
                }
                // This can be ahead of `published`. That is safe: a batch that is being appended to the chains is
                // already among the hub's recent revisions.
                covered = Math.max(hub.revision(), group.tail().matched.revision());
            }
            if (changeHistory == null) {
                return new PollResult.NoEvents(from - 1); // Attaching the next store wakes everyone.
            }
            if (from < changeHistory.compactedRevision()) {
                return new PollResult.Compacted(changeHistory.compactedRevision());
            }
            try {
                var window = window(changeHistory, from, covered + 1, maxBytes);
                if (window == null) {
                    return new PollResult.Compacted(changeHistory.compactedRevision());
                }
                if (!advance(from, window.nextRevision())) {
                    continue;
                }
                if (!window.changes().isEmpty()) {
                    return deliver(window.changes(), covered, false);
                }
                lookedAt += (int) (window.nextRevision() - from);
            } catch (EngineClosedException _) {
                return new PollResult.NoEvents(from - 1);
            }
        }
        wake();
        synchronized (group) {
            return new PollResult.NoEvents(nextRevision - 1);
        }
    }

    /// Moves the next revision from `from` to `to`. Returns false, and changes nothing, if the
    /// position has changed meanwhile, for example because the store was replaced.
    private boolean advance(long from, long to) {
        synchronized (group) {
            if (nextRevision != from) {
                return false;
            }
            nextRevision = to;
            return true;
        }
    }

    private ChangeHistory.@Nullable Window window(ChangeHistory changeHistory, long from, long to, int maxBytes) {
        long limit = Math.min(to, from + MAX_REVISIONS);
        var recent = hub.ring().read(from, limit, MAX_REVISIONS);
        if (recent == null) {
            return changeHistory.changes(from, limit, key -> group.range().contains(key), maxBytes)
                            instanceof ChangeHistory.Window window
                    ? new ChangeHistory.Window(filtered(window.changes()), window.nextRevision())
                    : null;
        }
        var found = new ArrayList<RevisionChanges>();
        long next = from;
        long bytes = 0;
        for (var each : recent) {
            if (!found.isEmpty() && bytes >= maxBytes) {
                break;
            }
            next = each.revision() + 1;
            var matched = matched(each);
            if (!matched.keyChanges().isEmpty()) {
                found.add(matched);
                bytes += matched.sizeBytes();
            }
        }
        return new ChangeHistory.Window(found, next);
    }

    private List<RevisionChanges> filtered(List<RevisionChanges> all) {
        var found = new ArrayList<RevisionChanges>(all.size());
        for (var each : all) {
            var matched = matched(each);
            if (!matched.keyChanges().isEmpty()) {
                found.add(matched);
            }
        }
        return found;
    }

    private RevisionChanges matched(RevisionChanges all) {
        var keyChanges = new ArrayList<KeyChange>(all.keyChanges().size());
        for (KeyChange keyChange : all.keyChanges()) {
            if (group.wants(keyChange)
                    && group.range().contains(keyChange.pair().key())) {
                keyChanges.add(keyChange);
            }
        }
        return keyChanges.size() == all.keyChanges().size() ? all : new RevisionChanges(all.revision(), keyChanges);
    }

    private PollResult deliver(List<RevisionChanges> taken, long revision, boolean isAll) {
        var keyEvents = new ArrayList<KeyEvent>();
        try {
            for (var each : taken) {
                for (KeyChange keyChange : each.keyChanges()) {
                    keyEvents.add(withPrevious ? keyChange.eventWithPrevious(hub.requireHistory()) : keyChange.event());
                }
            }
        } catch (EngineClosedException _) {
            return putBack(taken.getFirst().revision());
        }
        synchronized (group) {
            deliveredRevision = taken.getLast().revision();
        }
        return new PollResult.Events(keyEvents, revision, isAll);
    }

    /// Rewinds the watcher to this revision. While a snapshot replaces the store, previous versions
    /// cannot be read, so the events are delivered later from the new store.
    private PollResult putBack(long revision) {
        synchronized (group) {
            nextRevision = revision;
            place = null;
        }
        return new PollResult.NoEvents(revision - 1);
    }

    /// Joins the chain at its end if this watcher has delivered all earlier revisions, and returns
    /// whether it has joined. The caller holds the group's lock.
    private boolean join() {
        long covered = Math.max(hub.revision(), group.tail().matched.revision());
        if (nextRevision <= covered) {
            return false;
        }
        place = group.tail();
        return true;
    }

    /// Leaves the chain if this watcher is too many links or bytes behind its end. The caller holds
    /// the group's lock.
    void leaveIfFarBehind(WatchGroup.Link tail) {
        var at = place;
        if (at != null
                && (tail.number - at.number > WatchGroup.MAX_BEHIND_LINKS
                        || tail.endBytes - at.endBytes > WatchGroup.MAX_BEHIND_BYTES)) {
            leave(at);
        }
    }

    /// Drops this watcher's references to changes up to the revision, and leaves the chain if it
    /// has not yet taken all of them. The caller holds the group's lock.
    void release(long revision) {
        var at = place;
        if (at == null) {
            return;
        }
        if (at.next != null && at.next.matched.revision() <= revision) {
            leave(at);
        }
        WatchGroup.release(at, revision);
    }

    @Override
    public boolean isDisplaced() {
        return group.isDisplaced;
    }

    /// Leaves the chain, so that the next poll continues by revision. The caller holds the group's
    /// lock.
    void fallBack(long publishedRevision) {
        var at = place;
        isWaiting = false;
        if (at == null) {
            return;
        }
        if (at.next == null) {
            nextRevision = Math.max(nextRevision, publishedRevision + 1);
        }
        leave(at);
    }

    private void leave(WatchGroup.Link at) {
        if (at.next != null) {
            nextRevision = Math.max(nextRevision, at.next.matched.revision());
        }
        place = null;
    }

    @Override
    public long openedAt() {
        return openedAt;
    }

    @Override
    public boolean isSynced() {
        synchronized (group) {
            return place != null && place.next == null && hub.revision() >= startRevision;
        }
    }

    @Override
    public long bufferedEvents() {
        synchronized (group) {
            return place == null ? -1 : pendingEvents(group.tail());
        }
    }

    @Override
    public void close() {
        synchronized (group) {
            if (isClosed) {
                return;
            }
            isClosed = true;
            place = null;
        }
        hub.remove(this, group);
    }
}
