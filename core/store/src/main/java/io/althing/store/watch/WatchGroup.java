package io.althing.store.watch;

import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// All watchers of the same events. They share one chain of matching revisions, each with its own
/// position.
///
/// A link exists until all watchers have passed it. The group's lock guards the chain and all
/// positions; no callback is called and no other lock is taken while it is held.
final class WatchGroup {
    /// Watchers that are further behind leave the chain and read from the ring or the store.
    static final int MAX_BEHIND_LINKS = 1_024;

    static final long MAX_BEHIND_BYTES = 16 << 20;

    /// To find watchers that are too far behind all are checked, so this is done once in so many
    /// links.
    private static final int CHECK_EVERY_LINKS = 256;

    static final class Link {
        /// Without its changes once no watcher needs them.
        RevisionChanges matched;

        final long number;
        final long endBytes;
        final long endEvents;

        @Nullable
        Link next;

        /// The end of an empty chain.
        Link() {
            this.matched = new RevisionChanges(0, List.of());
            this.number = 0;
            this.endBytes = 0;
            this.endEvents = 0;
        }

        Link(RevisionChanges matched, Link before) {
            this.matched = matched;
            this.number = before.number + 1;
            this.endBytes = before.endBytes + matched.sizeBytes();
            this.endEvents = before.endEvents + matched.keyChanges().size();
        }
    }

    /// Prefixes come first, and then wider ranges: a client cannot put many others in front of a prefix.
    static final Comparator<WatchGroup> BY_PRECEDENCE = Comparator.<WatchGroup, Boolean>comparing(
                    group -> !group.isPrefix)
            .thenComparing(group -> group.range.from())
            .thenComparing(group -> group.range.to(), Comparator.nullsFirst(Comparator.<Bytes>reverseOrder()))
            .thenComparing(group -> group.wantsPuts)
            .thenComparing(group -> group.wantsDeletes);

    /// Whether it gets no more events, because too many ranges contain one key.
    volatile boolean isDisplaced;

    /// Whether the hub has forgotten it. Guarded by the hub's lock.
    boolean isRemoved;

    private final boolean isPrefix;
    private final KeyRange range;
    private final boolean wantsPuts;
    private final boolean wantsDeletes;

    private final List<GroupWatcher> watchers = new ArrayList<>();
    private List<GroupWatcher> waiting = new ArrayList<>();
    private Link tail = new Link();

    /// Matches of the revision being published; used by the publishing thread only.
    private List<KeyChange> matches = new ArrayList<>(1);

    WatchGroup(KeyRange range, boolean wantsPuts, boolean wantsDeletes) {
        this.range = range;
        this.isPrefix =
                !range.isSingle() && (range.from().length() == 0 || range.equals(KeyRange.prefix(range.from())));
        this.wantsPuts = wantsPuts;
        this.wantsDeletes = wantsDeletes;
    }

    KeyRange range() {
        return range;
    }

    boolean hasFilters(boolean puts, boolean deletes) {
        return wantsPuts == puts && wantsDeletes == deletes;
    }

    boolean wants(KeyChange keyChange) {
        return keyChange.isDelete() ? wantsDeletes : wantsPuts;
    }

    /// Returns whether this is the first match of the revision.
    boolean match(KeyChange keyChange) {
        matches.add(keyChange);
        return matches.size() == 1;
    }

    /// Appends the matches to the chain and adds the watchers that wait for them to `woken`.
    synchronized void append(RevisionChanges published, List<GroupWatcher> woken) {
        var matched = matches.size() == published.keyChanges().size()
                ? published
                : new RevisionChanges(published.revision(), matches);
        matches = new ArrayList<>(1);
        var link = new Link(matched, tail);
        tail.next = link;
        tail = link;
        if (!waiting.isEmpty()) {
            waiting.forEach(GroupWatcher::taken);
            woken.addAll(waiting);
            waiting = new ArrayList<>();
        }
        if (link.number % CHECK_EVERY_LINKS == 0) {
            watchers.forEach(watcher -> watcher.leaveIfFarBehind(link));
        }
    }

    /// Releases the changes up to a revision. Watchers that have not taken them read from the store.
    synchronized void release(long revision) {
        watchers.forEach(watcher -> watcher.release(revision));
        release(tail, revision);
    }

    static void release(Link link, long revision) {
        if (link.matched.revision() <= revision && !link.matched.keyChanges().isEmpty()) {
            link.matched = new RevisionChanges(link.matched.revision(), List.of());
        }
    }

    /// Ends all watchers and adds them to `woken`.
    synchronized void displace(long publishedRevision, List<GroupWatcher> woken) {
        isDisplaced = true;
        matches = new ArrayList<>(1);
        fallBack(publishedRevision, woken);
        release(tail, Long.MAX_VALUE);
    }

    synchronized int behindCount() {
        return (int) watchers.stream().filter(GroupWatcher::isBehind).count();
    }

    /// Events in the chain that watchers have not taken yet. Watchers that read from the store are
    /// not counted.
    synchronized long pendingEvents() {
        return watchers.stream()
                .mapToLong(watcher -> watcher.pendingEvents(tail))
                .sum();
    }

    Link tail() {
        return tail;
    }

    void addWaiting(GroupWatcher watcher) {
        watcher.waitingSlot = waiting.size();
        waiting.add(watcher);
    }

    synchronized void add(GroupWatcher watcher) {
        watcher.slot = watchers.size();
        watchers.add(watcher);
    }

    /// Returns whether the group is empty now.
    synchronized boolean remove(GroupWatcher watcher) {
        var last = watchers.removeLast();
        if (last.slot != watcher.slot) {
            watchers.set(watcher.slot, last);
            last.slot = watcher.slot;
        }
        removeWaiting(watcher);
        return watchers.isEmpty();
    }

    /// In constant time: a client may close thousands of watchers of one group.
    private void removeWaiting(GroupWatcher watcher) {
        if (watcher.waitingSlot < waiting.size()
                && waiting.get(watcher.waitingSlot).equals(watcher)) {
            GroupWatcher last = waiting.removeLast();
            if (!last.equals(watcher)) {
                waiting.set(watcher.waitingSlot, last);
                last.waitingSlot = watcher.waitingSlot;
            }
        }
    }

    /// Makes all watchers read from the store next and adds them to `woken`.
    synchronized void fallBack(long publishedRevision, List<GroupWatcher> woken) {
        watchers.forEach(watcher -> watcher.fallBack(publishedRevision));
        waiting = new ArrayList<>();
        woken.addAll(watchers);
    }
}
