package io.althing.feature.coordination.state;

import static io.althing.feature.coordination.state.CoordinationTables.FORCED_RELEASES;
import static io.althing.feature.coordination.state.CoordinationTables.HOLDS;
import static io.althing.feature.coordination.state.CoordinationTables.OPEN_BARRIERS;
import static io.althing.feature.coordination.state.CoordinationTables.QUEUES;
import static io.althing.feature.coordination.state.CoordinationTables.RESOURCES;
import static io.althing.feature.coordination.state.CoordinationTables.SESSIONS;
import static io.althing.feature.coordination.state.CoordinationTables.SESSION_HOLDS;
import static io.althing.feature.coordination.state.CoordinationTables.TIMERS;
import static io.althing.feature.coordination.state.CoordinationTables.WAITS;

import io.althing.feature.coordination.state.CoordinationRequest.Acquire;
import io.althing.feature.coordination.state.CoordinationTables.HoldKey;
import io.althing.feature.coordination.state.CoordinationTables.SessionHold;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.data.Bytes;
import io.althing.store.data.Limit;
import io.althing.store.module.Workspace;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Manages the holds and queues of resources. This is the basis of locks, read-write locks,
/// semaphores, elections, and of requests for several of them at once.
///
/// Each resource has a number of units. A request for several resources gets all of them in one
/// step, or waits in the queue of each. A waiting request is granted when it is first in all its
/// queues and all its resources have enough free units.
///
/// All queues have the same order: by priority, and then by position in the log. So some waiting
/// request is always first in all of its queues, and waiting requests cannot deadlock each other.
final class LockManager {
    /// The length of a queue is limited because the queue takes memory on every member.
    @Limit(of = "requests that wait for one lock, semaphore, election or barrier", per = Limit.Per.OWNER)
    private static final int WAITING_MAX = 100_000;

    private final Workspace keys;
    private final CoordinationQueries queries;

    /// The resources that have changed during this command, so that their waiting requests may now
    /// be grantable.
    private final ArrayDeque<ResourceId> changed = new ArrayDeque<>();

    LockManager(Workspace keys) {
        this.keys = keys;
        this.queries = new CoordinationQueries(keys);
    }

    CoordinationResponse acquire(Acquire operation) {
        if (!isSession(operation.ownerId().session())) {
            throw Rejections.sessionLost(operation.ownerId().session());
        }
        if (Cancellations.contains(keys, operation.ownerId(), operation.request())) {
            return new CoordinationResponse.Cancelled();
        }
        var queued = WAITS.get(keys, operation.ownerId());
        if (queued != null && queued.ask().request() == operation.request()) {
            Rejections.requireSameAsWaiting(keys, operation, queued.ask());
            return new CoordinationResponse.Waiting(queued.place());
        }
        var already = queries.granted(operation.ownerId(), operation.request(), operation.resources());
        if (already != null) {
            Rejections.requireSameAsGranted(keys, operation);
            return already;
        }
        operation.resources().forEach(wanted -> requirePossible(wanted, operation));
        SessionSize.require(
                keys, operation.ownerId().session(), operation.resources().size());
        if (operation.resources().size() > 1) {
            // If this is a retry and some resources were released by force, release the rest and start again.
            releaseRest(operation.ownerId(), operation.request(), operation.resources());
        }
        if (queued != null) {
            // An owner has one request at a time, so the earlier one is cancelled.
            dequeue(queued);
            grantWaiting();
        }
        if (canGrant(operation, false)) {
            return grant(operation);
        }
        return operation.options().waits() ? enqueue(operation) : new CoordinationResponse.Busy();
    }

    private boolean isSession(long lease) {
        return keys.hasLease(lease) && TIMERS.row(keys, lease) == null;
    }

    private void requirePossible(ResourceRequest wanted, Acquire operation) {
        ResourceUsage usage = usageOrNew(wanted, operation);
        if (wanted.resourceType().isSized()) {
            int permits = usage.capacity();
            int expected = operation.options().permits();
            if (permits == 0) {
                throw Rejections.semaphoreNotFound(wanted.id());
            }
            if (wanted.units() > permits || expected != 0 && expected != permits) {
                throw Rejections.permitsMismatch(wanted, expected, permits);
            }
        }
        var hold = queries.hold(wanted.id(), operation.ownerId());
        if (wanted.isExclusive() && hold != null && hold.exclusive() == 0) {
            throw Rejections.noUpgrade(wanted.id());
        }
        if (usage.waiting() >= WAITING_MAX) {
            throw Rejections.tooManyWaiting(wanted.id(), usage.waiting());
        }
    }

    private boolean canGrant(Acquire operation, boolean isQueued) {
        for (ResourceRequest wanted : operation.resources()) {
            if (wanted.resourceType().isReentrant() && queries.hold(wanted.id(), operation.ownerId()) != null) {
                continue;
            }
            ResourceUsage usage = usageOrNew(wanted, operation);
            if (wanted.resourceType() != ResourceType.BARRIER && !usage.canHold(wanted.units())) {
                return false;
            }
            boolean mayEnter = usage.waiting() == 0 || operation.options().barges();
            if (isQueued ? !operation.ownerId().equals(firstOwner(wanted.id())) : !mayEnter) {
                return false;
            }
        }
        return true;
    }

    private CoordinationResponse grant(Acquire operation) {
        boolean needsTimer = operation.options().holdSeconds() != 0
                && operation.resources().stream()
                        .anyMatch(each -> queries.hold(each.id(), operation.ownerId()) == null);
        long timer = needsTimer
                ? keys.grantLease(Duration.ofSeconds(operation.options().holdSeconds()))
                : 0;
        var tokens = new ArrayList<Long>();
        for (ResourceRequest wanted : operation.resources()) {
            var before = queries.hold(wanted.id(), operation.ownerId());
            var none = new ResourceHold(keys.nextRevision(), 0, 0, 0, timer, operation.value());
            var after = (before == null ? none : before).with(wanted, operation.request());
            putHold(wanted.id(), operation.ownerId(), usageOrNew(wanted, operation), before, after);
            tokens.add(after.token());
        }
        if (timer != 0) {
            TIMERS.put(keys, timer, operation);
        }
        return new CoordinationResponse.Granted(tokens);
    }

    private CoordinationResponse enqueue(Acquire operation) {
        var queued = new QueuedRequest(keys.nextRevision(), operation);
        WAITS.put(keys, operation.ownerId(), queued);
        for (ResourceRequest wanted : operation.resources()) {
            QUEUES.put(keys, queued.keyIn(wanted.id()), operation.ownerId());
            putUsage(wanted.id(), usageOrNew(wanted, operation).withWaiting(1));
        }
        if (operation.options().priority() != 0) {
            // The new request may be grantable now, if it has overtaken a request that waits for more units.
            operation.resources().forEach(each -> changed.add(each.id()));
            grantWaiting();
        }
        var granted = queries.granted(operation.ownerId(), operation.request(), operation.resources());
        return granted == null ? new CoordinationResponse.Waiting(queued.place()) : granted;
    }

    private void dequeue(QueuedRequest queued) {
        WAITS.delete(keys, queued.ask().ownerId());
        for (ResourceRequest wanted : queued.ask().resources()) {
            QUEUES.delete(keys, queued.keyIn(wanted.id()));
            putUsage(wanted.id(), queries.usage(wanted.id()).withWaiting(-1));
            changed.add(wanted.id());
        }
    }

    /// Grants the waiting requests of all changed resources, as far as possible. Each grant marks
    /// its resources as changed again, so that the next request in each queue is tried too.
    private void grantWaiting() {
        for (ResourceId resource = changed.poll(); resource != null; resource = changed.poll()) {
            var next = firstOwner(resource) instanceof OwnerId who ? WAITS.get(keys, who) : null;
            if (next != null && canGrant(next.ask(), true)) {
                // The holds count against the limit of the user who waited, not of the user who released.
                keys.runOnAccount(keys.accountOf(WAITS.bytesOf(next.ask().ownerId())), () -> {
                    dequeue(next);
                    grant(next.ask());
                });
            }
            if (keys.budget().isSpent()) {
                LaterGrants.schedule(changed, keys);
            }
        }
    }

    /// Returns the owner that is first in the resource's queue, or null if the queue is empty.
    private @Nullable OwnerId firstOwner(ResourceId resource) {
        var first = QUEUES.where(resource).first(keys);
        return first == null ? null : first.value();
    }

    CoordinationResponse release(CoordinationRequest.Release operation) {
        boolean isHeld = false;
        for (ResourceRequest each : operation.resources()) {
            var hold = queries.hold(each.id(), operation.ownerId());
            if (hold == null && !operation.isRetry()) {
                Rejections.requireSession(keys, operation.ownerId().session());
                throw Rejections.notHeld(each.id());
            }
            if (hold != null && hold.request() != operation.request()) {
                if (!hold.has(each)) {
                    throw Rejections.holdMismatch(each.id());
                }
                hold = reduce(each.id(), operation.ownerId(), hold, hold.without(each, operation.request()));
            }
            isHeld |= hold != null && hold.units() > 0;
        }
        grantWaiting();
        return new CoordinationResponse.Released(isHeld);
    }

    private ResourceHold reduce(ResourceId resource, OwnerId who, ResourceHold before, ResourceHold after) {
        putHold(resource, who, queries.usage(resource), before, after);
        if (after.units() == 0 && before.timer() != 0) {
            stopTimer(before.timer());
        }
        return after;
    }

    private void releaseAll(ResourceId resource, OwnerId who, ResourceHold hold) {
        reduce(resource, who, hold, new ResourceHold(hold.token(), 0, 0, hold.request(), 0, Bytes.EMPTY));
    }

    /// Releases the resources that the owner still holds through this request.
    private void releaseRest(OwnerId who, long request, List<ResourceRequest> resources) {
        for (ResourceRequest each : resources) {
            var hold = queries.hold(each.id(), who);
            if (hold != null && hold.request() == request && hold.has(each)) {
                reduce(each.id(), who, hold, hold.without(each, request));
            }
        }
        grantWaiting();
    }

    /// Cancels the timer of a hold time, unless one of the timer's resources is still held.
    private void stopTimer(long timer) {
        Acquire operation = TIMERS.get(keys, timer);
        if (operation != null
                && operation.resources().stream().allMatch(each -> timedHold(each, operation, timer) == null)) {
            TIMERS.delete(keys, timer);
            keys.endLease(timer);
        }
    }

    private @Nullable ResourceHold timedHold(ResourceRequest resource, Acquire operation, long timer) {
        var hold = queries.hold(resource.id(), operation.ownerId());
        return hold != null && hold.timer() == timer ? hold : null;
    }

    CoordinationResponse cancel(CoordinationRequest.Cancel operation) {
        var queued = WAITS.get(keys, operation.ownerId());
        if (queued != null
                && queued.ask().request() == operation.request()
                && queued.ask().names().equals(operation.names())) {
            dequeue(queued);
            grantWaiting();
            return cancelled(operation);
        }
        var granted = queries.granted(operation.ownerId(), operation.request(), operation.resources());
        if (granted != null && !operation.releasesIfGranted()) {
            return granted;
        }
        if (granted == null && keys.featureLevel() >= FeatureLevel.SECOND) {
            // The cancellation of an unknown request frees nothing, so the quota must limit its rows.
            keys.useQuotaReserve();
        }
        releaseRest(operation.ownerId(), operation.request(), operation.resources());
        return cancelled(operation);
    }

    /// Records the cancellation and returns its response. The cancelled request may still arrive
    /// later, and must not be executed then.
    private CoordinationResponse cancelled(CoordinationRequest.Cancel operation) {
        if (isSession(operation.ownerId().session())) {
            Cancellations.add(keys, operation.ownerId(), operation.request());
        }
        return new CoordinationResponse.Cancelled();
    }

    CoordinationResponse proclaim(CoordinationRequest.Proclaim operation) {
        var key = new HoldKey(new ResourceId(ResourceType.ELECTION, operation.election()), operation.ownerId());
        var hold = HOLDS.get(keys, key);
        if (hold == null) {
            Rejections.requireSession(keys, operation.ownerId().session());
            throw Rejections.notHeld(key.resource());
        }
        HOLDS.put(keys, key, hold.withValue(operation.value()));
        return new CoordinationResponse.Done();
    }

    CoordinationResponse resize(ResourceRequest semaphore) {
        putUsage(semaphore.id(), queries.usage(semaphore.id()).withCapacity(semaphore.units()));
        changed.add(semaphore.id());
        grantWaiting();
        return new CoordinationResponse.Done();
    }

    CoordinationResponse forceRelease(CoordinationRequest.ForceRelease operation) {
        var hold = queries.hold(operation.resource(), operation.ownerId());
        if (hold == null || hold.token() != operation.token()) {
            throw Rejections.notHeldBy(operation.resource(), operation.token());
        }
        releaseAll(operation.resource(), operation.ownerId(), hold);
        long session = operation.ownerId().session();
        FORCED_RELEASES.put(keys, session, ForcedReleases.of(keys, session).with(operation));
        grantWaiting();
        return new CoordinationResponse.Done();
    }

    /// Handles the end of a lease, which may be a session, the timer of a hold, or a timer of
    /// [LaterGrants].
    void leaseEnded(long lease, boolean isExpiry) {
        Acquire timed = TIMERS.get(keys, lease);
        if (timed != null && LaterGrants.isTimer(lease, timed)) {
            TIMERS.delete(keys, lease);
            timed.resources().forEach(each -> changed.add(each.id()));
        } else if (timed != null) {
            holdExpired(lease, timed);
        } else {
            sessionEnded(lease, isExpiry);
        }
        grantWaiting();
    }

    private void holdExpired(long timer, Acquire operation) {
        TIMERS.delete(keys, timer);
        for (ResourceRequest each : operation.resources()) {
            if (timedHold(each, operation, timer) instanceof ResourceHold hold) {
                releaseAll(each.id(), operation.ownerId(), hold);
            }
        }
    }

    private void sessionEnded(long session, boolean isExpiry) {
        WAITS.where(session).values(keys, Integer.MAX_VALUE).forEach(this::dequeue);
        var held = SESSION_HOLDS.where(session).keys(keys, Integer.MAX_VALUE);
        var description = SESSIONS.get(keys, session);
        long delaySeconds = description == null || !isExpiry ? 0 : description.lockDelaySeconds();
        // During the lock delay, a new lease that no client renews takes over the session's holds.
        long delayLease = delaySeconds > 0 && !held.isEmpty() ? keys.grantLease(Duration.ofSeconds(delaySeconds)) : 0;
        for (SessionHold each : held) {
            var hold = Objects.requireNonNull(queries.hold(each.resource(), each.ownerId()));
            if (hold.timer() != 0) {
                // End the timer now. Otherwise releasing each of its holds would check all its other holds.
                TIMERS.delete(keys, hold.timer());
                keys.endLease(hold.timer());
            }
            releaseAll(each.resource(), each.ownerId(), hold);
            if (delayLease != 0) {
                var delayOwner = new OwnerId(delayLease, each.owner());
                putHold(each.resource(), delayOwner, queries.usage(each.resource()), null, hold.withoutTimer());
            }
        }
        Cancellations.sessionEnded(keys, session);
        SESSIONS.delete(keys, session);
        FORCED_RELEASES.delete(keys, session);
    }

    /// Returns the stored usage of a resource. If the resource is not stored, returns the usage of
    /// a free resource with the size that the request would create it with.
    private ResourceUsage usageOrNew(ResourceRequest wanted, Acquire operation) {
        var known = RESOURCES.get(keys, wanted.id());
        int capacity = wanted.resourceType().isSized() ? operation.options().permits() : ResourceRequest.ALL;
        return known == null ? ResourceUsage.FREE.withCapacity(capacity) : known;
    }

    /// Replaces an owner's hold `before` by `after`, and updates the usage of the resource. A hold
    /// without units is deleted.
    private void putHold(
            ResourceId resource, OwnerId who, ResourceUsage usage, @Nullable ResourceHold before, ResourceHold after) {
        var ofSession = new SessionHold(who.session(), resource, who.owner());
        if (after.units() == 0) {
            HOLDS.delete(keys, new HoldKey(resource, who));
            SESSION_HOLDS.delete(keys, ofSession);
        } else {
            HOLDS.put(keys, new HoldKey(resource, who), after);
            if (before == null) {
                SESSION_HOLDS.add(keys, ofSession);
            }
        }
        long units = after.units() - (before == null ? 0 : before.units());
        putUsage(resource, usage.withHeld(units, (after.units() > 0 ? 1 : 0) - (before == null ? 0 : 1)));
        if (units < 0) {
            changed.add(resource);
        }
    }

    private void putUsage(ResourceId resource, ResourceUsage usage) {
        if (resource.resourceType() == ResourceType.BARRIER && usage.isIdle()) {
            OPEN_BARRIERS.delete(keys, resource.name());
        } else if (resource.resourceType() == ResourceType.BARRIER && usage.holders() >= usage.capacity()) {
            OPEN_BARRIERS.add(keys, resource.name());
        }
        if (usage.isIdle() && resource.resourceType() != ResourceType.SEMAPHORE) {
            RESOURCES.delete(keys, resource);
        } else {
            RESOURCES.put(keys, resource, usage);
        }
    }
}
