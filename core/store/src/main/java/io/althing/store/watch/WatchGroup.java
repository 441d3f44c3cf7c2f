package io.althing.store.watch;

import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The watchers that have the same key range and the same filters. They share one *chain*, a linked
/// list of the revisions with matching changes, in which each watcher has its own position.
///
/// A link is kept until all watchers have passed it. The group's lock guards the chain and all
/// positions. While the lock is held, no callback is called and no other lock is taken.
final class WatchGroup {
    /// A watcher that is more than this many links behind leaves the chain, and catches up from the
    /// hub's recent revisions or from the store.
    static final int MAX_BEHIND_LINKS = 1_024;

    static final long MAX_BEHIND_BYTES = 16 << 20;

    /// The search for watchers that are too far behind visits every watcher, so it runs only once
    /// per this many new links.
    private static final int CHECK_EVERY_LINKS = 256;

    static final class Link {
        /// The matching changes of one revision. They are replaced by an empty list when they are
        /// released to save memory.
        RevisionChanges matched;

        final long number;
        final long endBytes;
        final long endEvents;

        @Nullable
        Link next;

        /// Creates the placeholder link with which an empty chain begins.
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

    /// The order in which groups are kept if too many ranges contain one key: prefixes first, and
    /// then wider ranges. So a client cannot displace the watch of a prefix by opening many
    /// arbitrary ranges.
    static final Comparator<WatchGroup> BY_PRECEDENCE = Comparator.<WatchGroup, Boolean>comparing(
                    group -> !group.isPrefix)
            .thenComparing(group -> group.range.from())
            .thenComparing(group -> group.range.to(), Comparator.nullsFirst(Comparator.<Bytes>reverseOrder()))
            .thenComparing(group -> group.wantsPuts)
            .thenComparing(group -> group.wantsDeletes);

    /// Whether this group was cancelled because too many watched ranges contain one changed key. It
    /// then gets no more events.
    volatile boolean isDisplaced;

    /// Whether the hub has unregistered this group. Guarded by the hub's lock.
    boolean isRemoved;

    private final boolean isPrefix;
    private final KeyRange range;
    private final boolean wantsPuts;
    private final boolean wantsDeletes;

    private final List<GroupWatcher> watchers = new ArrayList<>();
    private List<GroupWatcher> waiting = new ArrayList<>();
    private Link tail = new Link();

    /// Matches of the revision being published; used by the publishing thread only.
    private int[] matches = new int[1];

    private int matchCount;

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

    /// Collects the position of a matching change in the revision that is being published. Returns
    /// whether it is the first match in this revision.
    boolean match(int place) {
        if (matchCount == matches.length) {
            matches = Arrays.copyOf(matches, 2 * matchCount);
        }
        matches[matchCount++] = place;
        return matchCount == 1;
    }

    private void clearMatches() {
        matches = matches.length == 1 ? matches : new int[1];
        matchCount = 0;
    }

    /// Appends the matches to the chain and adds the watchers that wait for them to `woken`.
    synchronized void append(RevisionChanges published, List<GroupWatcher> woken) {
        List<KeyChange> all = published.keyChanges();
        var matched = matchCount == all.size()
                ? published
                : new RevisionChanges(
                        published.revision(),
                        Arrays.stream(matches, 0, matchCount).mapToObj(all::get).toList());
        clearMatches();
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

    /// Frees the changes up to a revision. Watchers that have not yet taken them leave the chain,
    /// and must read them from the history.
    synchronized void release(long revision) {
        watchers.forEach(watcher -> watcher.release(revision));
        release(tail, revision);
    }

    static void release(Link link, long revision) {
        if (link.matched.revision() <= revision && !link.matched.keyChanges().isEmpty()) {
            link.matched = new RevisionChanges(link.matched.revision(), List.of());
        }
    }

    /// Cancels all watchers of this group because too many ranges overlap, and adds them to
    /// `woken`.
    synchronized void displace(long publishedRevision, List<GroupWatcher> woken) {
        isDisplaced = true;
        clearMatches();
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

    /// Removes a watcher, and returns whether the group is now empty.
    synchronized boolean remove(GroupWatcher watcher) {
        var last = watchers.removeLast();
        if (last.slot != watcher.slot) {
            watchers.set(watcher.slot, last);
            last.slot = watcher.slot;
        }
        removeWaiting(watcher);
        return watchers.isEmpty();
    }

    /// Removes a watcher from the waiting list in constant time, because a client may close
    /// thousands of watchers of one group.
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
