package io.althing.feature.coordination.state;

import static io.althing.feature.coordination.state.CoordinationTables.COUNTERS;
import static io.althing.feature.coordination.state.CoordinationTables.FORCED_RELEASES;
import static io.althing.feature.coordination.state.CoordinationTables.HOLDS;
import static io.althing.feature.coordination.state.CoordinationTables.OPEN_BARRIERS;
import static io.althing.feature.coordination.state.CoordinationTables.QUEUES;
import static io.althing.feature.coordination.state.CoordinationTables.RESOURCES;
import static io.althing.feature.coordination.state.CoordinationTables.SESSIONS;
import static io.althing.feature.coordination.state.CoordinationTables.SESSION_HOLDS;
import static io.althing.feature.coordination.state.CoordinationTables.SESSION_WORKERS;
import static io.althing.feature.coordination.state.CoordinationTables.TIMERS;
import static io.althing.feature.coordination.state.CoordinationTables.WAITS;
import static io.althing.feature.coordination.state.CoordinationTables.WORKERS;

import io.althing.feature.coordination.state.CoordinationTables.HoldKey;
import io.althing.store.command.ModuleResponse;
import io.althing.store.data.Bytes;
import io.althing.store.module.KeyspaceView;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Reads the state of resources, sessions and counters.
public record CoordinationQueries(KeyspaceView keys) {

    /// An owner that holds a resource.
    ///
    /// @param exclusive how many times the owner has acquired the resource exclusively without
    ///     releasing it
    /// @param shared the number of units that the owner holds in shared mode
    /// @param request the number of the owner's latest request for this resource
    public record Holder(OwnerId ownerId, long token, int exclusive, int shared, long request, Bytes value) {}

    /// An owner that waits for a resource.
    ///
    /// @param place the revision at which the request was queued, not its position in the queue
    /// @param request the number of the waiting request
    /// @param units the number of requested units; [ResourceRequest#ALL] for exclusive access
    public record QueuedOwner(OwnerId ownerId, long place, long request, int units, int priority) {}

    /// The holders and waiters of a resource.
    ///
    /// @param permits the permits of a semaphore or the size of a barrier; 0 for other resources
    /// @param holders the holders, up to the requested limit
    /// @param inLine the waiting owners in the order in which they will be served, up to the
    ///     requested limit
    public record ResourceStatus(
            int permits, int holdersCount, int waitingCount, List<Holder> holders, List<QueuedOwner> inLine) {
        public ResourceStatus {
            holders = List.copyOf(holders);
            inLine = List.copyOf(inLine);
        }
    }

    /// Returns the holders and waiters of a resource.
    ///
    /// @param limit the maximum number of holders, and also of waiters, to list
    public ResourceStatus status(ResourceId resource, int limit) {
        ResourceUsage usage = RESOURCES.get(keys, resource);
        if (usage == null) {
            return new ResourceStatus(0, 0, 0, List.of(), List.of());
        }
        var holders = new ArrayList<Holder>();
        for (var row : HOLDS.where(resource).rows(keys, limit)) {
            ResourceHold hold = row.value();
            holders.add(new Holder(
                    row.key().ownerId(), hold.token(), hold.exclusive(), hold.shared(), hold.request(), hold.value()));
        }
        var inLine = new ArrayList<QueuedOwner>();
        for (OwnerId who : QUEUES.where(resource).values(keys, limit)) {
            if (WAITS.get(keys, who) instanceof QueuedRequest(long place, var operation)) {
                int units = operation.resources().stream()
                        .filter(each -> each.id().equals(resource))
                        .mapToInt(ResourceRequest::units)
                        .sum();
                inLine.add(new QueuedOwner(
                        who,
                        place,
                        operation.request(),
                        units,
                        operation.options().priority()));
            }
        }
        int permits = resource.resourceType().isSized() ? usage.capacity() : 0;
        return new ResourceStatus(permits, usage.holders(), usage.waiting(), holders, inLine);
    }

    /// Returns whether the request, if it were applied now, would have to wait behind at least
    /// `others` requests. Always false for a request that barges, does not wait, or has another
    /// priority than the default.
    public boolean mustWaitBehind(CoordinationRequest.Acquire operation, int others) {
        if (!operation.options().waits()
                || operation.options().barges()
                || operation.options().priority() != 0) {
            return false;
        }
        return operation.resources().stream()
                .anyMatch(each -> usage(each.id()).waiting() >= others && hold(each.id(), operation.ownerId()) == null);
    }

    /// The total numbers of sessions, holds, waiting owners, counters and worker numbers.
    ///
    /// @param holds the number of holders, where an owner counts once for each resource that it
    ///     holds
    /// @param waiting the number of owners with a waiting request
    /// @param workers the number of worker numbers that were ever assigned
    public record Totals(int sessions, int holds, int waiting, int counters, int workers) {}

    /// Returns the totals. This is cheap even if the tables are large.
    public Totals totals() {
        return new Totals(
                SESSIONS.all().count(keys),
                HOLDS.all().count(keys),
                WAITS.all().count(keys),
                COUNTERS.all().count(keys),
                WORKERS.all().count(keys));
    }

    /// Returns the value of a counter; 0 if it was never changed.
    public long counter(Bytes name) {
        return Counters.read(keys, name).number();
    }

    public boolean isOpen(Bytes barrier) {
        return OPEN_BARRIERS.contains(keys, barrier);
    }

    /// Returns the current outcome of a request that had to wait: a [CoordinationResponse], or a
    /// refusal if its session has ended.
    public ModuleResponse outcome(CoordinationRequest.Acquire operation) {
        var queued = WAITS.get(keys, operation.ownerId());
        if (queued != null && queued.ask().request() == operation.request()) {
            return new CoordinationResponse.Waiting(queued.place());
        }
        var granted = granted(operation.ownerId(), operation.request(), operation.resources());
        if (granted != null) {
            return granted;
        }
        return keys.hasLease(operation.ownerId().session())
                ? new CoordinationResponse.Cancelled()
                : Rejections.sessionLost(operation.ownerId().session()).refusal();
    }

    /// Returns the label of a session; empty if it has none or does not exist.
    public String labelOf(long session) {
        var description = SESSIONS.get(keys, session);
        return description == null ? "" : description.label();
    }

    /// Returns the user who opened a session; null if the session does not exist or its user is not
    /// known.
    public @Nullable String userOf(long session) {
        var description = SESSIONS.get(keys, session);
        return description == null || description.user().isEmpty() ? null : description.user();
    }

    /// Returns the revision at which a resource of this session was last released by force; 0 if
    /// that never happened.
    public long forcedReleaseRevision(long session) {
        var row = FORCED_RELEASES.row(keys, session);
        return row == null ? 0 : row.modRevision();
    }

    /// Returns whether the owner still holds the resource with this token.
    public boolean isHeld(ResourceId resource, OwnerId who, long token) {
        var hold = hold(resource, who);
        return hold != null && hold.token() == token;
    }

    /// Returns the user who forcibly released the owner's hold with this token. The result is empty
    /// if the user is not known. It is null if the hold was not released by force, or if that
    /// release is no longer stored.
    public @Nullable String forceReleasedBy(ResourceId resource, OwnerId who, long token) {
        return ForcedReleases.of(keys, who.session()).releasedBy(resource, who, token);
    }

    /// Returns the names of the resources that a lease holds or waits for, and of the pools in
    /// which it has worker numbers.
    List<Bytes> namesOf(long lease) {
        var names = new ArrayList<Bytes>();
        if (TIMERS.get(keys, lease) instanceof CoordinationRequest.Acquire timed) {
            names.addAll(timed.names());
        }
        int all = Integer.MAX_VALUE;
        WAITS.where(lease)
                .values(keys, all)
                .forEach(each -> names.addAll(each.ask().names()));
        SESSION_HOLDS
                .where(lease)
                .keys(keys, all)
                .forEach(each -> names.add(each.resource().name()));
        SESSION_WORKERS
                .where(lease)
                .keys(keys, all)
                .forEach(each -> names.add(each.worker().pool()));
        return names;
    }

    ResourceUsage usage(ResourceId resource) {
        return Objects.requireNonNullElse(RESOURCES.get(keys, resource), ResourceUsage.FREE);
    }

    @Nullable
    ResourceHold hold(ResourceId resource, OwnerId who) {
        return HOLDS.get(keys, new HoldKey(resource, who));
    }

    /// Returns the `Granted` response if the owner holds all these resources through this request,
    /// and null otherwise.
    @Nullable
    CoordinationResponse granted(OwnerId who, long request, List<ResourceRequest> resources) {
        var tokens = new ArrayList<Long>();
        for (ResourceRequest each : resources) {
            var hold = hold(each.id(), who);
            if (hold == null || hold.request() != request) {
                return null;
            }
            tokens.add(hold.token());
        }
        return new CoordinationResponse.Granted(tokens);
    }
}
