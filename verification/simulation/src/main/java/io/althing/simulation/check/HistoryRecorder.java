package io.althing.simulation.check;

import io.althing.simulation.cluster.SimMember;
import io.althing.simulation.cluster.SimScheduler;
import io.althing.store.StoreView;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.data.KeyValue;
import io.althing.store.watch.KeyEvent;
import io.althing.store.watch.StoreWatcher;
import io.althing.store.watch.WatchHub;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;

/// Records the history of one keyspace by watching all its keys on every member, from the first
/// revision on. Other checks compare responses with this history. Every member must report the same
/// events.
public final class HistoryRecorder {
    private static final int BYTES_MAX = 1 << 20;
    private static final KeyRange EVERYTHING = new KeyRange(Bytes.EMPTY, null);

    private static final class MemberWatch {
        final int life;
        StoreWatcher storeWatcher;
        long next;

        MemberWatch(int life, StoreWatcher storeWatcher, long next) {
            this.life = life;
            this.storeWatcher = storeWatcher;
            this.next = next;
        }
    }

    private final Map<Long, MemberWatch> memberWatches = new HashMap<>();
    private final SortedMap<Long, List<KeyEvent>> history = new TreeMap<>();
    private final Map<Long, Long> firstTold = new HashMap<>();
    private final Map<Long, Long> latestMillis = new HashMap<>();
    private final Map<Long, Long> latestDateMillis = new HashMap<>();
    private final TreeMap<Long, Long> millisByRevision = new TreeMap<>();
    private final SimScheduler scheduler;
    private final Function<StoreView, WatchHub> hub;
    private final Function<StoreView, List<KeyValue>> keys;
    private long observed;
    private long appliedMillis;
    private boolean isSteady;
    private long thirdLevelRevision = Long.MAX_VALUE;

    /// Creates a recorder for one keyspace.
    ///
    /// @param hub returns the watch hub of the keyspace on a member
    /// @param keys returns all current keys of the keyspace on a member
    private HistoryRecorder(
            SimScheduler simScheduler, Function<StoreView, WatchHub> hub, Function<StoreView, List<KeyValue>> keys) {
        this.scheduler = simScheduler;
        this.hub = hub;
        this.keys = keys;
    }

    public static HistoryRecorder ofClientKeys(SimScheduler simScheduler) {
        return new HistoryRecorder(
                simScheduler,
                StoreView::watches,
                store -> store.rangeWithoutValues(EVERYTHING).pairs());
    }

    /// Creates a recorder for the keyspace of the state machine module with the given number.
    public static HistoryRecorder ofModule(SimScheduler simScheduler, int module) {
        return new HistoryRecorder(
                simScheduler,
                store -> store.watches(module),
                store -> store.keys(module).range(EVERYTHING, Integer.MAX_VALUE));
    }

    /// Records the member's new events and compares them with the history. Call this after the
    /// member has run.
    public void observe(SimMember member) {
        StoreView store = member.member().store();
        if (store.time().millis() > appliedMillis) {
            appliedMillis = store.time().millis();
            isSteady = store.time().isSteady();
            millisByRevision.put(store.revision(), appliedMillis);
        }
        if (store.membership().featureLevel() >= FeatureLevel.THIRD) {
            thirdLevelRevision = Math.min(thirdLevelRevision, store.revision());
        }
        MemberWatch memberWatch = memberWatches.get(member.id.value());
        if (memberWatch != null && memberWatch.life == member.incarnation()) {
            takeEvents(member, memberWatch);
            return;
        }
        MemberWatch first = new MemberWatch(member.incarnation(), open(member, 2), 2);
        memberWatches.put(member.id.value(), first);
        takeEvents(member, first);
        checkKeys(member);
    }

    /// Returns the first revision at which a member was seen with feature level 3. All later
    /// revisions were applied with that level. A new cluster rises only when all members have run.
    public long thirdLevelRevision() {
        return thirdLevelRevision;
    }

    /// Checks that a member that has just started has exactly the keys that the history has at its
    /// revision.
    private void checkKeys(SimMember member) {
        StoreView store = member.member().store();
        KeyspaceReplay replay = new KeyspaceReplay();
        history.headMap(store.revision() + 1).values().forEach(replay::follow);
        List<KeyValue> expected = withoutValues(replay.range(EVERYTHING, Integer.MAX_VALUE));
        List<KeyValue> found = withoutValues(keys.apply(store));
        if (!found.equals(expected)) {
            throw new AssertionError("member " + member.id + " starts at revision " + store.revision() + " with "
                    + without(found, expected) + " instead of " + without(expected, found));
        }
    }

    private static List<KeyValue> without(List<KeyValue> all, List<KeyValue> others) {
        return all.stream().filter(each -> !others.contains(each)).toList();
    }

    private static List<KeyValue> withoutValues(List<KeyValue> pairs) {
        return pairs.stream()
                .map(pair -> new KeyValue(
                        pair.key(),
                        pair.createRevision(),
                        pair.modRevision(),
                        pair.version(),
                        Bytes.EMPTY,
                        pair.lease()))
                .toList();
    }

    private void takeEvents(SimMember member, MemberWatch memberWatch) {
        if (member.member().store().revision() < memberWatch.next) {
            return;
        }
        while (true) {
            switch (memberWatch.storeWatcher.poll(BYTES_MAX)) {
                case StoreWatcher.PollResult.NoEvents noEvents -> {
                    return;
                }
                case StoreWatcher.PollResult.Events(var keyEvents, var revision, var _) ->
                    take(member, memberWatch, keyEvents);
                case StoreWatcher.PollResult.Compacted(var revision) -> {
                    memberWatch.storeWatcher.close();
                    memberWatch.next = Math.max(memberWatch.next, revision + 1);
                    memberWatch.storeWatcher = open(member, memberWatch.next);
                }
            }
        }
    }

    private StoreWatcher open(SimMember member, long from) {
        return hub.apply(member.member().store()).open(EVERYTHING, from, true, true, false, () -> {});
    }

    private void take(SimMember member, MemberWatch memberWatch, List<KeyEvent> keyEvents) {
        SortedMap<Long, List<KeyEvent>> byRevision = new TreeMap<>();
        for (KeyEvent keyEvent : keyEvents) {
            byRevision
                    .computeIfAbsent(keyEvent.pair().modRevision(), any -> new ArrayList<>())
                    .add(keyEvent);
        }
        byRevision.forEach((revision, happened) -> {
            if (revision < memberWatch.next) {
                throw new AssertionError("member " + member.id + " reports revision " + revision + " twice");
            }
            memberWatch.next = revision + 1;
            observed++;
            firstTold.putIfAbsent(revision, scheduler.nowNanos());
            latestMillis.putIfAbsent(revision, member.member().store().time().millis());
            latestDateMillis.putIfAbsent(
                    revision, member.member().store().time().dateMillis());
            List<KeyEvent> known = history.putIfAbsent(revision, List.copyOf(happened));
            if (known != null && !known.equals(happened)) {
                throw new AssertionError("revision " + revision + " is " + happened + " on member " + member.id
                        + ", on another member it is " + known);
            }
        });
    }

    /// Returns all recorded events, by revision.
    public SortedMap<Long, List<KeyEvent>> history() {
        return history;
    }

    /// Returns the simulated time at which any member first reported the revision, or
    /// `Long.MAX_VALUE` if none has.
    public long firstObservedNanos(long revision) {
        return firstTold.getOrDefault(revision, Long.MAX_VALUE);
    }

    /// Returns whether the steady time has begun, so that a request which is sent now has the
    /// guarantees of feature level 2.
    public boolean isSteady() {
        return isSteady;
    }

    /// Returns a lower bound for the steady time of the log entry that created the revision.
    public long earliestMillis(long revision) {
        var before = millisByRevision.lowerEntry(revision);
        return before == null ? 0 : before.getValue();
    }

    /// Returns an upper bound for the steady time of the log entry that created the revision.
    public long latestMillis(long revision) {
        return latestMillis.getOrDefault(revision, Long.MAX_VALUE);
    }

    /// Returns an upper bound for the date of the log entry that created the revision.
    public long latestDateMillis(long revision) {
        return latestDateMillis.getOrDefault(revision, Long.MAX_VALUE);
    }

    /// Returns the highest steady time that any member has applied so far. A request that is sent
    /// now cannot be executed at an earlier steady time.
    public long appliedMillis() {
        return appliedMillis;
    }

    /// Returns the number of reported revisions, summed over all members.
    public long observedRevisions() {
        return observed;
    }
}
