package io.althing.store.watch;

import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.data.Limit;
import io.althing.store.engine.EngineClosedException;
import io.althing.store.memory.MemoryLease;
import io.althing.store.memory.MemoryPool;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Manages the watchers of one keyspace, and distributes new changes to them. The apply thread
/// publishes changes. Any thread may open, poll and close watchers.
///
/// The hub outlives the store. When a snapshot replaces the store, the new store is attached, and
/// every watcher continues at its own next revision.
///
/// The hub's lock guards the registry of groups, and is held while changes are matched against
/// them. A group's lock may be taken inside the hub's lock, never the other way round. Polling
/// takes only the group's lock.
public final class WatchHub {
    /// The cost of adding one range to the index, relative to checking one range against a key.
    private static final long INDEXING_COST = 8;

    @Limit(
            of = "different watched ranges that contain one key, at a member",
            per = Limit.Per.CLUSTER,
            beyond = "a change of the key cancels the narrowest watches, those of prefixes last",
            unshared = "a watch of a range needs the permission for all its keys")
    static final int OVERLAPPING_MAX = 128;

    static final long RELEASE_EVERY_BYTES = 16 << 20;
    private static final long LINK_BYTES = 96;
    private static final int RECENT_REVISIONS = 1 << 13;
    private static final int MODULE_RECENT_REVISIONS = 1 << 10;

    private final RecentRevisions ring;
    private final Map<Bytes, List<WatchGroup>> singles = new HashMap<>();
    private final TreeMap<WatchGroup, WatchGroup> ranges = new TreeMap<>(WatchGroup.BY_PRECEDENCE);

    /// The index of the watched ranges. Ranges come and go all the time, so it is rebuilt only when
    /// that is cheaper than checking the new ranges one by one.
    private RangeIndex rangeIndex = new RangeIndex(List.of());

    /// The groups that are not yet in the index. `recentChecks` counts the checks that this has
    /// cost.
    private final Set<WatchGroup> recent = new LinkedHashSet<>();

    private long recentChecks;

    /// The number of groups that are still in the index but have no watchers.
    private int emptyGroups;

    /// The bytes that were added to all chains since old changes were last released, which happened
    /// at `lastReleaseRevision`.
    private long chainedBytes;

    /// The bytes that were added to all chains in the period before that. They are not released
    /// yet.
    private long olderChainedBytes;

    /// The pool that all hubs of a member share; null if only the fixed limits apply.
    private @Nullable MemoryPool pool;

    private @Nullable MemoryLease lease;

    private long lastReleaseRevision;
    private int watcherCount;

    private volatile @Nullable ChangeHistory changeHistory;
    private volatile long revision;
    private volatile Runnable openListener = () -> {};

    public WatchHub() {
        this(RECENT_REVISIONS);
    }

    /// Creates a hub for the keyspace of a state machine module. It keeps fewer revisions in
    /// memory, because such watchers are rarely behind, and medium-lived objects are costly for the
    /// garbage collector.
    public static WatchHub forModule() {
        return new WatchHub(MODULE_RECENT_REVISIONS);
    }

    private WatchHub(int recentRevisions) {
        this.ring = new RecentRevisions(recentRevisions);
    }

    /// Makes this hub keep its recent changes within a pool.
    public synchronized void leaseFrom(MemoryPool shared) {
        if (lease != null) {
            lease.close();
        }
        pool = shared;
        lease = shared.open("");
    }

    /// Returns the memory for the ring, and also for each of the two periods of the chains. A hub
    /// cannot take memory from an idle one. So all hubs share 5/8 of the pool, and the rest lets
    /// each of them keep 1/32.
    private long allowedBytes() {
        if (pool == null || lease == null) {
            return Long.MAX_VALUE;
        }
        long othersBytes = pool.heldBytes() - lease.heldBytes();
        return Math.max(pool.bytesMax() / 32, pool.bytesMax() / 8 * 5 - othersBytes) / 3;
    }

    /// Sets the listener that runs after each [#open], on the caller's thread. It must not block.
    public void whenOpened(Runnable listener) {
        openListener = listener;
    }

    /// Opens a watcher for a range of keys.
    ///
    /// @param startRevision the first revision to deliver; 0 to start after the current revision
    /// @param withPrevious whether each event includes the key's previous version
    /// @param onReady called when [StoreWatcher#poll] may have events again after it had none. It
    ///     runs on the apply thread or inside a call to the watcher, and must not block
    public StoreWatcher open(
            KeyRange range,
            long startRevision,
            boolean wantsPuts,
            boolean wantsDeletes,
            boolean withPrevious,
            Runnable onReady) {
        GroupWatcher watcher;
        synchronized (this) {
            var group = group(range, wantsPuts, wantsDeletes);
            watcher = new GroupWatcher(this, group, startRevision, withPrevious, onReady);
            group.add(watcher);
            watcherCount++;
        }
        openListener.run();
        return watcher;
    }

    /// Returns the last revision that was published to the watchers.
    public long revision() {
        return revision;
    }

    /// Returns [#revision] once a running [#publish] has ended. Watchers can poll a publication's
    /// events before it ends, so only this revision is never older than an event that was polled.
    public synchronized long settledRevision() {
        return revision;
    }

    public synchronized int watcherCount() {
        return watcherCount;
    }

    /// Attaches the history of a new store. All watchers are woken, and continue from that history.
    public void attach(ChangeHistory next) {
        var woken = new ArrayList<GroupWatcher>();
        synchronized (this) {
            ring.clear();
            forEachGroup(group -> group.fallBack(revision, woken));
            changeHistory = next;
            revision = next.revision();
            lastReleaseRevision = 0;
        }
        woken.forEach(GroupWatcher::wake);
    }

    /// Stops reading from this history, as its store closes. Watchers receive nothing until the
    /// next [#attach].
    public synchronized void detach(ChangeHistory closing) {
        if (closing.equals(changeHistory)) {
            changeHistory = null;
        }
    }

    /// Publishes revisions to the watchers, in order. On the applying thread.
    public void publish(List<RevisionChanges> published) {
        if (published.isEmpty()) {
            return;
        }
        var woken = new ArrayList<GroupWatcher>();
        synchronized (this) {
            long allowedBytes = allowedBytes();
            for (var each : published) {
                ring.add(each, allowedBytes);
            }
            if (watcherCount > 0) {
                published.forEach(each -> match(each, woken));
            }
            revision = published.getLast().revision();
            releaseOldChanges(Math.min(allowedBytes, RELEASE_EVERY_BYTES));
            if (lease != null) {
                lease.resize(ring.sizeBytes() + olderChainedBytes + chainedBytes);
            }
        }
        woken.forEach(GroupWatcher::wake);
    }

    private void match(RevisionChanges published, List<GroupWatcher> woken) {
        var touched = new ArrayList<WatchGroup>();
        var containing = new ArrayList<WatchGroup>();
        for (int place = 0; place < published.keyChanges().size(); place++) {
            KeyChange keyChange = published.peek(place);
            var key = keyChange.pair().key();
            for (var group : singles.getOrDefault(key, List.of())) {
                match(group, keyChange, place, touched);
            }
            findRanges(key, containing);
            displaceExcess(containing, woken);
            for (var group : containing) {
                match(group, keyChange, place, touched);
            }
            chainedBytes += (long) Long.BYTES * containing.size();
        }
        for (var group : touched) {
            if (!group.isDisplaced) {
                group.append(published, woken);
            }
        }
        chainedBytes += touched.isEmpty() ? 0 : published.sizeBytes() + LINK_BYTES * touched.size();
    }

    private void findRanges(Bytes key, List<WatchGroup> found) {
        found.clear();
        rangeIndex().forEachWith(key, found::add);
        int indexed = found.size();
        found.removeIf(group -> group.isRemoved);
        recentChecks += recent.size() + indexed - found.size();
        for (var group : recent) {
            if (group.range().contains(key)) {
                found.add(group);
            }
        }
    }

    /// Cancels the watch groups beyond the limit of overlapping ranges. The limit exists because,
    /// for every change of a key, each range that contains the key costs time and memory on the
    /// apply thread.
    private void displaceExcess(List<WatchGroup> containing, List<GroupWatcher> woken) {
        if (containing.size() > OVERLAPPING_MAX) {
            containing.sort(WatchGroup.BY_PRECEDENCE);
            var excess = containing.subList(OVERLAPPING_MAX, containing.size());
            for (var group : excess) {
                group.displace(revision, woken);
                forget(group);
            }
            excess.clear();
        }
    }

    /// Frees old changes, so that the chains of all groups together never hold much more than twice
    /// `periodBytes`.
    private void releaseOldChanges(long periodBytes) {
        if (chainedBytes > periodBytes) {
            forEachGroup(group -> group.release(lastReleaseRevision));
            lastReleaseRevision = revision;
            olderChainedBytes = chainedBytes;
            chainedBytes = 0;
        }
    }

    private static void match(WatchGroup group, KeyChange keyChange, int place, List<WatchGroup> touched) {
        if (group.wants(keyChange) && group.match(place)) {
            touched.add(group);
        }
    }

    private RangeIndex rangeIndex() {
        int known = rangeIndex.size();
        boolean isCostly = recentChecks > INDEXING_COST * (known + recent.size());
        boolean isMostlyEmpty = emptyGroups > known / 2 + INDEXING_COST;
        if (isCostly || isMostlyEmpty) {
            rangeIndex = new RangeIndex(ranges.values());
            recent.clear();
            recentChecks = 0;
            emptyGroups = 0;
        }
        return rangeIndex;
    }

    private WatchGroup group(KeyRange range, boolean wantsPuts, boolean wantsDeletes) {
        var group = new WatchGroup(range, wantsPuts, wantsDeletes);
        if (!range.isSingle()) {
            var known = ranges.putIfAbsent(group, group);
            if (known != null) {
                return known;
            }
            recent.add(group);
            return group;
        }
        var sameKey = singles.computeIfAbsent(range.from(), _ -> new ArrayList<>(1));
        for (var known : sameKey) {
            if (known.hasFilters(wantsPuts, wantsDeletes)) {
                return known;
            }
        }
        sameKey.add(group);
        return group;
    }

    /// Returns how many revisions are kept in memory for watchers that are a little behind.
    public long ringRevisions() {
        return ring.revisions();
    }

    public long ringBytes() {
        return ring.sizeBytes();
    }

    /// Returns how many watchers have fallen behind and are catching up. This visits every watcher.
    public int behindCount() {
        var groups = new ArrayList<WatchGroup>();
        synchronized (this) {
            forEachGroup(groups::add);
        }
        return groups.stream().mapToInt(WatchGroup::behindCount).sum();
    }

    /// Returns how many events are queued for the watchers that keep up. This visits every watcher.
    public long pendingEvents() {
        var groups = new ArrayList<WatchGroup>();
        synchronized (this) {
            forEachGroup(groups::add);
        }
        return groups.stream().mapToLong(WatchGroup::pendingEvents).sum();
    }

    private void forEachGroup(Consumer<WatchGroup> action) {
        singles.values().forEach(groups -> groups.forEach(action));
        ranges.values().forEach(action);
    }

    synchronized void remove(GroupWatcher watcher, WatchGroup group) {
        watcherCount--;
        if (group.remove(watcher) && !group.isRemoved) {
            forget(group);
        }
    }

    private void forget(WatchGroup group) {
        group.isRemoved = true;
        if (group.range().isSingle()) {
            singles.computeIfPresent(group.range().from(), (_, sameKey) -> {
                sameKey.remove(group);
                return sameKey.isEmpty() ? null : sameKey;
            });
            return;
        }
        ranges.remove(group);
        if (!recent.remove(group)) {
            emptyGroups++;
            group.release(Long.MAX_VALUE);
        }
    }

    @Nullable
    ChangeHistory history() {
        return changeHistory;
    }

    ChangeHistory requireHistory() {
        var present = changeHistory;
        if (present == null) {
            throw new EngineClosedException();
        }
        return present;
    }

    RecentRevisions ring() {
        return ring;
    }
}
