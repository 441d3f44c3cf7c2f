package io.althing.chaos.lock;

import io.althing.feature.coordination.state.CoordinationQueries;
import io.althing.feature.coordination.state.CoordinationQueries.Holder;
import io.althing.feature.coordination.state.CoordinationQueries.QueuedOwner;
import io.althing.feature.coordination.state.CoordinationQueries.ResourceStatus;
import io.althing.feature.coordination.state.CoordinationTables;
import io.althing.feature.coordination.state.OwnerId;
import io.althing.feature.coordination.state.ResourceId;
import io.althing.feature.coordination.state.ResourceRequest;
import io.althing.platform.state.Table;
import io.althing.simulation.check.Checks;
import io.althing.simulation.check.KeyspaceReplay;
import io.althing.store.data.Bytes;
import io.althing.store.watch.KeyEvent;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;

/// Replays the holders and queues of all resources, and checks these rules at every revision:
///
/// - An exclusive grant has no other holder beside it.
/// - A semaphore never grants more than its permits.
/// - Fencing tokens increase.
/// - Waiting requests are granted in queue order.
/// - No request waits for a resource that is free.
/// - An ended session leaves no holds or waiting requests behind.
final class LockLogCheck {
    /// The end revision of a hold or session that has not ended.
    static final long OPEN = Long.MAX_VALUE;

    private static final ResourceStatus NOTHING = new ResourceStatus(0, 0, 0, List.of(), List.of());

    private final KeyspaceReplay keys = new KeyspaceReplay();
    private final CoordinationQueries coordinationQueries = new CoordinationQueries(keys);
    private final Map<ContendedResource, ResourceStatus> resourceStatuses = new EnumMap<>(ContendedResource.class);
    private final Map<ContendedResource, Long> greatest = new EnumMap<>(ContendedResource.class);
    private final Map<ContendedResource, Long> servedPlaces = new EnumMap<>(ContendedResource.class);
    private final Set<String> came = new HashSet<>();
    private final Map<String, LockHold> held = new HashMap<>();
    private final Set<LockHold> grantedAgain = new HashSet<>();
    private final Map<LockHold, Long> ends = new HashMap<>();
    private final Map<Long, Long> sessionEnds = new HashMap<>();
    private List<Wait> waits = new ArrayList<>();
    private long grants;
    private long handOvers;
    private long revision;

    /// The revisions between which a request waited in the queue before it was granted.
    record Wait(long from, long until) {}

    /// Applies the next events.
    ///
    /// @throws AssertionError if they violate a rule
    void follow(SortedMap<Long, List<KeyEvent>> keyEvents) {
        keyEvents.forEach(this::happened);
    }

    long grants() {
        return grants;
    }

    /// Returns the number of grants to requests that had waited in a queue.
    long handOvers() {
        return handOvers;
    }

    /// Returns the successful waits so far and forgets them.
    List<Wait> takeWaits() {
        List<Wait> taken = waits;
        waits = new ArrayList<>();
        return taken;
    }

    /// Returns the revision at which a hold ended, [#OPEN] if it has not ended, or 0 if it never
    /// existed. If several holds of a session share a token, the one that ends last counts.
    long end(LockHold lockHold) {
        return ends.getOrDefault(lockHold, 0L);
    }

    /// Returns whether the owner of a hold got the resource again. The SDK asks for that only if a
    /// time-limited grant expired before the owner learned of it.
    boolean wasGrantedAgain(LockHold lockHold) {
        return grantedAgain.contains(lockHold);
    }

    /// Returns the revision at which a session ended, or [#OPEN] if its end has not been seen.
    long sessionEnd(long session) {
        return sessionEnds.getOrDefault(session, OPEN);
    }

    /// Throws an [AssertionError] if any resource has a holder or a waiting request.
    void requireIdle() {
        resourceStatuses.forEach((what, resourceStatus) -> Checks.require(
                resourceStatus.holders().isEmpty() && resourceStatus.inLine().isEmpty(),
                () -> "all clients are idle, but " + what.label() + " has holders " + resourceStatus.holders()
                        + " and a queue " + resourceStatus.inLine()));
    }

    private void happened(long at, List<KeyEvent> keyEvents) {
        revision = at;
        keys.follow(keyEvents);
        Set<ContendedResource> touched = EnumSet.noneOf(ContendedResource.class);
        for (KeyEvent keyEvent : keyEvents) {
            Bytes key = keyEvent.pair().key();
            for (ContendedResource what : ContendedResource.values()) {
                if (isOf(what.whole().id(), key)) {
                    touched.add(what);
                }
            }
            if (keyEvent.isDelete() && CoordinationTables.SESSIONS.has(key)) {
                sessionEnded(CoordinationTables.SESSIONS.keyOf(key));
            }
        }
        for (ContendedResource what : touched) {
            ResourceStatus before = resourceStatuses.getOrDefault(what, NOTHING);
            ResourceStatus after = coordinationQueries.status(what.whole().id(), 1_000);
            resourceStatuses.put(what, after);
            requireNotExceeded(what, after);
            line(what, before, after);
            holders(what, before, after);
        }
    }

    /// Returns whether a key stores a holder or a waiting request of the resource.
    private static boolean isOf(ResourceId resource, Bytes key) {
        return CoordinationTables.HOLDS.where(resource).range().contains(key)
                || CoordinationTables.QUEUES.where(resource).range().contains(key);
    }

    private void sessionEnded(long session) {
        sessionEnds.put(session, revision);
        String hex = HexFormat.of().toHexDigits(session);
        for (Table<?, ?> table : List.of(CoordinationTables.SESSION_HOLDS, CoordinationTables.WAITS)) {
            var its = table.where(session);
            Checks.require(
                    its.isEmpty(keys),
                    () -> "session " + hex + " ended at revision " + revision + ", but these keys remain: "
                            + its.rows(keys, 10));
        }
    }

    private void requireNotExceeded(ContendedResource what, ResourceStatus resourceStatus) {
        List<Holder> holders = resourceStatus.holders();
        boolean isAlone = holders.stream().anyMatch(each -> each.exclusive() > 0);
        Checks.require(
                !isAlone || holders.size() == 1,
                () -> "two owners hold " + what.label() + " at revision " + revision + ": " + holders);
        int out = holders.stream().mapToInt(Holder::shared).sum();
        Checks.require(
                what != ContendedResource.SEMAPHORE || out <= ContendedResource.PERMITS,
                () -> out + " permits of " + what.label() + " are held at revision " + revision + ": " + holders);
        Checks.require(
                resourceStatus.inLine().isEmpty()
                        || !isFree(what, isAlone, out, resourceStatus.inLine().getFirst()),
                () -> what.label() + " is free at revision " + revision + ", but its queue has "
                        + resourceStatus.inLine());
    }

    private static boolean isFree(ContendedResource what, boolean isAlone, int out, QueuedOwner next) {
        if (next.units() == ResourceRequest.ALL) {
            return !isAlone && out == 0;
        }
        return !isAlone && (what != ContendedResource.SEMAPHORE || out + next.units() <= ContendedResource.PERMITS);
    }

    /// Checks that each owner enters a queue only once; a second time would mean that it lost its
    /// place. The exception is a time-limited grant that expired before the owner learned of it.
    private void line(ContendedResource what, ResourceStatus before, ResourceStatus after) {
        for (QueuedOwner each : after.inLine()) {
            boolean isNew = !before.inLine().contains(each);
            Checks.require(
                    !isNew
                            || came.add(name(what, each.ownerId())) && !held.containsKey(name(what, each.ownerId()))
                            || mayComeAgain(what, each.ownerId()),
                    () -> each.ownerId() + " enters the queue of " + what.label() + " at revision " + revision
                            + ", though it was in the queue before");
        }
    }

    private boolean mayComeAgain(ContendedResource what, OwnerId who) {
        return what == ContendedResource.LIMITED && held.containsKey(name(what, who));
    }

    private static String name(ContendedResource what, OwnerId who) {
        return what.label() + "/" + who.session() + "/" + who.owner();
    }

    private void holders(ContendedResource what, ResourceStatus before, ResourceStatus after) {
        without(before, after).forEach(each -> ends.put(hold(what, each), revision));
        List<Holder> fresh = new ArrayList<>(without(after, before));
        fresh.sort(Comparator.comparingLong(each -> place(before, each.ownerId())));
        for (Holder each : fresh) {
            granted(what, each);
            served(what, each, before, after);
        }
        // Mark the remaining holds as open again, because a hold that ended above may have the same session and
        // token.
        after.holders().forEach(each -> ends.put(hold(what, each), OPEN));
    }

    /// Returns the holders in `status` whose owners hold nothing in `other`.
    private static List<Holder> without(ResourceStatus status, ResourceStatus other) {
        List<OwnerId> owners = other.holders().stream().map(Holder::ownerId).toList();
        return status.holders().stream()
                .filter(each -> !owners.contains(each.ownerId()))
                .toList();
    }

    private static LockHold hold(ContendedResource what, Holder holder) {
        return new LockHold(what, holder.ownerId().session(), holder.token());
    }

    private static long place(ResourceStatus resourceStatus, OwnerId who) {
        return resourceStatus.inLine().stream()
                .filter(each -> each.ownerId().equals(who))
                .mapToLong(QueuedOwner::place)
                .findFirst()
                .orElse(OPEN);
    }

    private void granted(ContendedResource what, Holder holder) {
        grants++;
        long last = greatest.getOrDefault(what, 0L);
        Checks.require(
                holder.token() == revision && (last < revision || holder.shared() > 0 && last == revision),
                () -> "the token of " + holder + " does not grow: " + what.label() + " was at " + last
                        + " before revision " + revision);
        greatest.put(what, revision);
        if (held.put(name(what, holder.ownerId()), hold(what, holder)) instanceof LockHold earlier) {
            Checks.require(
                    what == ContendedResource.LIMITED,
                    () -> holder.ownerId() + " is granted " + what.label() + " a second time at revision " + revision);
            grantedAgain.add(earlier);
        }
    }

    /// Checks that a new holder was next in the queue. Only an unfair lock may be granted to a new
    /// request ahead of waiting ones.
    private void served(ContendedResource what, Holder holder, ResourceStatus before, ResourceStatus after) {
        long place = place(before, holder.ownerId());
        if (place == OPEN) {
            Checks.require(
                    what == ContendedResource.UNFAIR || after.inLine().isEmpty(),
                    () -> holder.ownerId() + " has " + what.label() + " at revision " + revision
                            + " without waiting, before " + after.inLine());
            return;
        }
        handOvers++;
        waits.add(new Wait(place, revision));
        long last = servedPlaces.getOrDefault(what, 0L);
        Checks.require(
                place > last,
                () -> holder.ownerId() + " at position " + place + " is served at revision " + revision
                        + " after one at position " + last);
        servedPlaces.put(what, place);
        for (QueuedOwner each : before.inLine()) {
            Checks.require(
                    each.place() >= place || !after.inLine().contains(each),
                    () -> holder.ownerId() + " is granted " + what.label() + " at revision " + revision + " before "
                            + each);
        }
    }
}
