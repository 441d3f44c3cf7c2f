package io.althing.feature.coordination.simulation;

import io.althing.feature.coordination.simulation.ReportedOutcomes.CancelledRequest;
import io.althing.feature.coordination.simulation.ReportedOutcomes.CounterRange;
import io.althing.feature.coordination.simulation.ReportedOutcomes.ForcedRelease;
import io.althing.feature.coordination.simulation.ReportedOutcomes.ReportedHold;
import io.althing.feature.coordination.state.CoordinationQueries;
import io.althing.feature.coordination.state.CoordinationQueries.Holder;
import io.althing.feature.coordination.state.CoordinationQueries.QueuedOwner;
import io.althing.feature.coordination.state.CoordinationTables;
import io.althing.feature.coordination.state.OwnerId;
import io.althing.feature.coordination.state.ResourceRequest;
import io.althing.feature.coordination.state.ResourceType;
import io.althing.simulation.check.Checks;
import io.althing.simulation.check.KeyspaceReplay;
import io.althing.store.data.Bytes;
import io.althing.store.watch.KeyEvent;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;

/// Replays the history of the coordination state and checks at each revision that:
///
/// - locks are exclusive, and semaphores do not exceed their permits;
/// - fencing tokens increase;
/// - requests are served in queue order, and cancelled requests are not executed;
/// - a session is notified when one of its locks is released by force;
/// - the responses to clients agree with the history.
public final class CoordinationCheck {
    private final SortedMap<Long, List<KeyEvent>> history;
    private final KeyspaceReplay keys = new KeyspaceReplay();
    private final CoordinationQueries coordinationQueries = new CoordinationQueries(keys);
    private final Map<ResourceRequest, Long> greatest = new HashMap<>();
    private final Set<ReportedHold> held = new HashSet<>();
    private final Map<Asked, CancelledRequest> cancelled = new HashMap<>();
    private final Map<Long, ForcedRelease> forced = new HashMap<>();
    private long checked;

    private record Asked(OwnerId who, long request) {}

    /// @param history the changes of the coordination keyspace, by revision
    /// @param cancelled the requests that were reported to clients as cancelled
    /// @param forced the forced releases that were reported to clients as successful
    public CoordinationCheck(
            SortedMap<Long, List<KeyEvent>> history, List<CancelledRequest> cancelled, List<ForcedRelease> forced) {
        this.history = history;
        cancelled.forEach(each -> this.cancelled.put(new Asked(each.who(), each.request()), each));
        forced.forEach(each -> this.forced.put(each.revision(), each));
    }

    /// Returns the number of facts that were checked.
    public long checked() {
        return checked;
    }

    public void check(List<ReportedHold> reported) {
        history.forEach(this::revision);
        for (ReportedHold each : reported) {
            checked++;
            Checks.require(
                    held.contains(new ReportedHold(each.who(), whole(each.resourceRequest()), each.token())),
                    () -> "a client was granted a resource that the history does not grant: " + each);
        }
        Checks.require(
                keys.names().stream().allMatch(CoordinationCheck::outlivesSessions),
                () -> "all sessions have ended, but these keys remain: " + keys.names());
    }

    private static boolean outlivesSessions(Bytes key) {
        return CoordinationTables.RESOURCES.has(key)
                ? CoordinationTables.RESOURCES.keyOf(key).resourceType() == ResourceType.SEMAPHORE
                : CoordinationTables.COUNTERS.has(key);
    }

    /// Checks that no number of the counter was returned twice, and that its final value fits the
    /// requests. Call this after [#check].
    ///
    /// @param asked the sum of the amounts in all counter requests, whether or not they got a
    ///     response
    public void checkCounter(List<CounterRange> reported, long asked) {
        long end = 0;
        long counted = 0;
        for (CounterRange each : reported.stream()
                .sorted(Comparator.comparingLong(CounterRange::before))
                .toList()) {
            checked++;
            long before = end;
            Checks.require(each.before() >= before, () -> "numbers up to " + before + " were returned twice: " + each);
            end = each.after();
            counted += each.after() - each.before();
        }
        long last = coordinationQueries.counter(CoordinationWorkload.COUNTER);
        long least = Math.max(end, counted);
        Checks.require(
                last >= least && last <= asked,
                () -> "the counter is at " + last + ", which is not between the sum of all responses, " + least
                        + ", and the sum of all requests, " + asked);
    }

    private static ResourceRequest whole(ResourceRequest resourceRequest) {
        return CoordinationWorkload.RESOURCES.stream()
                .filter(each -> each.resourceType() == resourceRequest.resourceType()
                        && each.name().equals(resourceRequest.name()))
                .findFirst()
                .orElseThrow();
    }

    private void revision(long revision, List<KeyEvent> keyEvents) {
        Map<ResourceRequest, CoordinationQueries.ResourceStatus> before = states();
        keys.follow(keyEvents);
        states().forEach((resource, after) -> {
            checked++;
            checkExclusive(revision, resource, after);
            checkCancelled(revision, resource, after);
            checkNewHolders(revision, resource, before.getOrDefault(resource, after), after);
        });
        checkForcedRelease(revision);
    }

    private void checkForcedRelease(long revision) {
        ForcedRelease taken = forced.get(revision);
        if (taken != null) {
            checked++;
            Checks.require(
                    !coordinationQueries.isHeld(taken.resourceRequest().id(), taken.who(), taken.token())
                            && coordinationQueries.forcedReleaseRevision(
                                            taken.who().session())
                                    == revision
                            && taken.by()
                                    .equals(coordinationQueries.forceReleasedBy(
                                            taken.resourceRequest().id(), taken.who(), taken.token())),
                    () -> "is still held after a forced release, or its holder is not notified: " + taken);
        }
    }

    private Map<ResourceRequest, CoordinationQueries.ResourceStatus> states() {
        Map<ResourceRequest, CoordinationQueries.ResourceStatus> resourceStatuses = new HashMap<>();
        CoordinationWorkload.RESOURCES.forEach(
                each -> resourceStatuses.put(each, coordinationQueries.status(each.id(), 1_000)));
        return resourceStatuses;
    }

    private static void checkExclusive(
            long revision, ResourceRequest resource, CoordinationQueries.ResourceStatus resourceStatus) {
        boolean isAlone = resourceStatus.holders().stream().anyMatch(each -> each.exclusive() > 0);
        Checks.require(
                !isAlone || resourceStatus.holders().size() == 1,
                () -> "two owners hold " + resource + " at revision " + revision + ": " + resourceStatus.holders());
        int out = resourceStatus.holders().stream().mapToInt(Holder::shared).sum();
        Checks.require(
                resourceStatus.permits() == 0 || out <= resourceStatus.permits(),
                () -> out + " permits of " + resource + " are held at revision " + revision);
        Checks.require(
                resourceStatus.holders().stream().allMatch(each -> each.exclusive() + each.shared() <= 1),
                () -> "a repeated request takes effect twice at revision " + revision + ": "
                        + resourceStatus.holders());
    }

    private void checkCancelled(
            long revision, ResourceRequest resource, CoordinationQueries.ResourceStatus resourceStatus) {
        resourceStatus
                .holders()
                .forEach(each -> requireCancelled(revision, resource, new Asked(each.ownerId(), each.request())));
        resourceStatus
                .inLine()
                .forEach(each -> requireCancelled(revision, resource, new Asked(each.ownerId(), each.request())));
    }

    private void requireCancelled(long revision, ResourceRequest resource, Asked asked) {
        CancelledRequest reported = cancelled.get(asked);
        if (reported != null) {
            Checks.require(
                    revision < reported.fromRevision() || revision > reported.untilRevision(),
                    () -> asked + " is executed at revision " + revision + " for " + resource
                            + ", though its cancellation was reported at revision " + reported.fromRevision());
        }
    }

    private void checkNewHolders(
            long revision,
            ResourceRequest resource,
            CoordinationQueries.ResourceStatus before,
            CoordinationQueries.ResourceStatus after) {
        Set<OwnerId> known = new HashSet<>();
        before.holders().forEach(each -> known.add(each.ownerId()));
        for (Holder holder : after.holders()) {
            held.add(new ReportedHold(holder.ownerId(), resource, holder.token()));
            boolean isNew = holder.token() < revision;
            if (known.contains(holder.ownerId()) || isNew) {
                continue;
            }
            Checks.require(
                    holder.token() == revision && greatest.getOrDefault(resource, 0L) <= revision,
                    () -> "the token of " + holder + " does not grow at revision " + revision);
            greatest.put(resource, revision);
            for (QueuedOwner each : before.inLine()) {
                if (each.ownerId().equals(holder.ownerId())) {
                    break;
                }
                Checks.require(
                        after.inLine().stream().noneMatch(left -> left.equals(each)),
                        () -> holder.ownerId() + " is served at revision " + revision + " before " + each);
            }
        }
    }
}
