package io.althing.feature.coordination.state;

import io.althing.store.data.Bytes;
import io.althing.store.data.KeyValue;
import io.althing.store.module.Workspace;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Holds and queues: the basis of locks, read-write locks, semaphores, elections, and requests for
/// several of them at once.
///
/// A resource has units. A request for several resources gets all of them in one step, or waits in
/// the queue of each. It is granted when it is the first in all of them and all have enough free
/// units. Queues are in the order of priority, then of the log, so one waiting request is first in
/// all of its queues: there are no deadlocks between waiting requests.
final class LockManager extends ResourceWriter {
    /// A longer queue would take memory on every member.
    private static final int WAITING_MAX = 100_000;

    /// So many cancelled requests of a session are stored, each of another owner.
    private static final int CANCELLED_MAX = 64;

    LockManager(Workspace keys) {
        super(keys);
    }

    CoordinationResponse acquire(CoordinationRequest.Acquire ask) {
        if (!keys.hasLease(ask.ownerId().session()) || isTimer(ask.ownerId().session())) {
            return Rejections.sessionLost(ask.ownerId().session());
        }
        if (isCancelled(ask.ownerId(), ask.request())) {
            return new CoordinationResponse.Cancelled();
        }
        var queuedRequest = waiter(ask.ownerId());
        if (queuedRequest != null && queuedRequest.ask().request() == ask.request()) {
            return new CoordinationResponse.Waiting(queuedRequest.place());
        }
        var already = granted(ask);
        if (already != null) {
            return already;
        }
        var refusal = refusal(ask);
        if (refusal != null) {
            return refusal;
        }
        if (ask.resources().size() > 1) {
            // Some of the resources were released by force: the request acquires all of them again.
            releaseHeld(ask.ownerId(), ask.request(), ask.resources());
        }
        if (queuedRequest != null) {
            // An owner has one request at a time, so the earlier one is cancelled.
            dequeue(queuedRequest);
            grantWaiting();
        }
        if (canGrant(ask, null)) {
            return grant(ask);
        }
        if (!ask.options().waits()) {
            return new CoordinationResponse.Busy();
        }
        return enqueue(ask);
    }

    private @Nullable CoordinationResponse refusal(CoordinationRequest.Acquire ask) {
        for (ResourceRequest resourceRequest : ask.resources()) {
            var resourceState = knownResourceState(resourceRequest);
            if (resourceRequest.resourceType().isSized()) {
                int permits = resourceState == null ? ask.options().permits() : resourceState.capacity();
                if (permits == 0) {
                    return Rejections.semaphoreNotFound(resourceRequest);
                }
                if (resourceRequest.units() > permits
                        || ask.options().permits() != 0 && ask.options().permits() != permits) {
                    return Rejections.permitsMismatch(
                            resourceRequest, ask.options().permits(), permits);
                }
            }
            var resourceHold = holding(resourceRequest, ask.ownerId());
            if (resourceRequest.isExclusive() && resourceHold != null && resourceHold.exclusive() == 0) {
                return Rejections.noUpgrade(resourceRequest);
            }
            if (resourceState != null && resourceState.waiting() >= WAITING_MAX) {
                return Rejections.tooManyWaiting(resourceRequest, resourceState.waiting());
            }
        }
        return null;
    }

    /// @param queuedRequest the request if it is in the queue; null for a new one
    private boolean canGrant(CoordinationRequest.Acquire ask, @Nullable QueuedRequest queuedRequest) {
        for (ResourceRequest resourceRequest : ask.resources()) {
            var resourceState = resourceStateOrNew(resourceRequest, ask);
            var resourceHold = holding(resourceRequest, ask.ownerId());
            if (resourceHold != null && resourceRequest.resourceType().isReentrant()) {
                continue;
            }
            boolean isNext = queuedRequest == null
                    ? resourceState.waiting() == 0 || ask.options().barges()
                    : isFirst(resourceRequest, ask.ownerId());
            if (!isNext
                    || resourceRequest.resourceType() != ResourceType.BARRIER
                            && !resourceState.canHold(resourceRequest.units())) {
                return false;
            }
        }
        return true;
    }

    private CoordinationResponse grant(CoordinationRequest.Acquire ask) {
        boolean isAgain =
                ask.resources().stream().allMatch(resourceRequest -> holding(resourceRequest, ask.ownerId()) != null);
        long timer = ask.options().holdSeconds() == 0 || isAgain
                ? 0
                : keys.grantLease(Duration.ofSeconds(ask.options().holdSeconds()));
        var tokens = new ArrayList<Long>();
        for (ResourceRequest resourceRequest : ask.resources()) {
            var before = holding(resourceRequest, ask.ownerId());
            var none = new ResourceHold(keys.nextRevision(), 0, 0, 0, timer, ask.value());
            var after = (before == null ? none : before).with(resourceRequest, ask.request());
            hold(resourceRequest, ask.ownerId(), resourceStateOrNew(resourceRequest, ask), before, after);
            tokens.add(after.token());
        }
        if (timer != 0) {
            keys.put(CoordinationKeys.timer(timer), new QueuedRequest(keys.nextRevision(), ask).encode());
        }
        return new CoordinationResponse.Granted(tokens);
    }

    private CoordinationResponse enqueue(CoordinationRequest.Acquire ask) {
        long place = keys.nextRevision();
        var queuedRequest = new QueuedRequest(place, ask);
        keys.put(CoordinationKeys.wait(ask.ownerId()), queuedRequest.encode());
        for (ResourceRequest resourceRequest : ask.resources()) {
            keys.put(
                    CoordinationKeys.queueEntry(resourceRequest, ask.options().priority(), place),
                    CoordinationKeys.wait(ask.ownerId()));
            write(resourceRequest, resourceStateOrNew(resourceRequest, ask).withWaiting(1));
        }
        if (ask.options().priority() != 0) {
            // It may have overtaken a request that waits for more units.
            changedResources.addAll(ask.resources());
            grantWaiting();
        }
        var granted = granted(ask);
        return granted == null ? new CoordinationResponse.Waiting(place) : granted;
    }

    private void dequeue(QueuedRequest queuedRequest) {
        var ask = queuedRequest.ask();
        keys.delete(CoordinationKeys.wait(ask.ownerId()));
        for (ResourceRequest resourceRequest : ask.resources()) {
            keys.delete(
                    CoordinationKeys.queueEntry(resourceRequest, ask.options().priority(), queuedRequest.place()));
            write(resourceRequest, resourceState(resourceRequest).withWaiting(-1));
            changedResources.add(resourceRequest);
        }
    }

    /// Grants all requests that can be granted now.
    private void grantWaiting() {
        for (ResourceRequest resourceRequest = changedResources.poll();
                resourceRequest != null;
                resourceRequest = changedResources.poll()) {
            var next = first(resourceRequest);
            while (next != null && canGrant(next.ask(), next)) {
                dequeue(next);
                grant(next.ask());
                next = first(resourceRequest);
            }
        }
    }

    CoordinationResponse release(CoordinationRequest.Release ask) {
        boolean isHeld = false;
        for (ResourceRequest resourceRequest : ask.resources()) {
            var resourceHold = holding(resourceRequest, ask.ownerId());
            if (resourceHold == null && !ask.isRetry()) {
                return keys.hasLease(ask.ownerId().session())
                        ? Rejections.notHeld(resourceRequest)
                        : Rejections.sessionLost(ask.ownerId().session());
            }
            if (resourceHold != null && resourceHold.request() != ask.request() && !resourceHold.has(resourceRequest)) {
                return Rejections.holdMismatch(resourceRequest);
            }
        }
        for (ResourceRequest resourceRequest : ask.resources()) {
            var resourceHold = holding(resourceRequest, ask.ownerId());
            if (resourceHold != null && resourceHold.request() != ask.request()) {
                resourceHold = releaseHeld(
                        resourceRequest,
                        ask.ownerId(),
                        resourceHold,
                        resourceHold.without(resourceRequest, ask.request()));
            }
            isHeld |= resourceHold != null && resourceHold.units() > 0;
        }
        grantWaiting();
        return new CoordinationResponse.Released(isHeld);
    }

    private ResourceHold releaseHeld(
            ResourceRequest resourceRequest, OwnerId who, ResourceHold before, ResourceHold after) {
        hold(resourceRequest, who, resourceState(resourceRequest), before, after);
        if (after.units() == 0 && before.timer() != 0) {
            stopTimer(before.timer(), who);
        }
        return after;
    }

    /// Once the timer has nothing left to release.
    private void stopTimer(long timer, OwnerId who) {
        var value = value(CoordinationKeys.timer(timer));
        if (value == null) {
            return;
        }
        for (ResourceRequest resourceRequest : QueuedRequest.decode(value).ask().resources()) {
            var resourceHold = holding(resourceRequest, who);
            if (resourceHold != null && resourceHold.timer() == timer) {
                return;
            }
        }
        keys.delete(CoordinationKeys.timer(timer));
        keys.endLease(timer);
    }

    CoordinationResponse cancel(CoordinationRequest.Cancel ask) {
        var queuedRequest = waiter(ask.ownerId());
        if (queuedRequest != null
                && queuedRequest.ask().request() == ask.request()
                && queuedRequest.ask().names().equals(ask.names())) {
            dequeue(queuedRequest);
            grantWaiting();
            return cancelled(ask);
        }
        var granted = granted(new CoordinationRequest.Acquire(
                ask.ownerId(), ask.request(), ask.resources(), CoordinationRequest.AcquireOptions.TRY, Bytes.EMPTY));
        if (granted != null && !ask.releasesIfGranted()) {
            return granted;
        }
        releaseHeld(ask.ownerId(), ask.request(), ask.resources());
        return cancelled(ask);
    }

    /// Releases what is left of the resources that this request acquired.
    private void releaseHeld(OwnerId who, long request, List<ResourceRequest> resourceRequests) {
        for (ResourceRequest resourceRequest : resourceRequests) {
            var resourceHold = holding(resourceRequest, who);
            if (resourceHold != null && resourceHold.request() == request && resourceHold.has(resourceRequest)) {
                releaseHeld(resourceRequest, who, resourceHold, resourceHold.without(resourceRequest, request));
            }
        }
        grantWaiting();
    }

    /// The request may still arrive later and must be refused then.
    private CoordinationResponse cancelled(CoordinationRequest.Cancel ask) {
        long session = ask.ownerId().session();
        if (keys.hasLease(session) && !isTimer(session)) {
            keys.put(
                    CoordinationKeys.cancelled(ask.ownerId()),
                    new FieldCodec.Writer().int64(ask.request()).toBytes());
            var all = keys.range(CoordinationKeys.allCancelled(session), CANCELLED_MAX + 1);
            if (all.size() > CANCELLED_MAX) {
                keys.delete(all.stream()
                        .min(Comparator.comparingLong(KeyValue::modRevision))
                        .orElseThrow()
                        .key());
            }
        }
        return new CoordinationResponse.Cancelled();
    }

    CoordinationResponse proclaim(CoordinationRequest.Proclaim ask) {
        var resourceHold = holding(ask.election(), ask.ownerId());
        if (resourceHold == null) {
            return keys.hasLease(ask.ownerId().session())
                    ? Rejections.notHeld(ask.election())
                    : Rejections.sessionLost(ask.ownerId().session());
        }
        keys.put(
                CoordinationKeys.hold(ask.election(), ask.ownerId()),
                resourceHold.withValue(ask.value()).encode());
        return new CoordinationResponse.Done();
    }

    CoordinationResponse resize(ResourceRequest semaphore) {
        write(semaphore, resourceState(semaphore).withCapacity(semaphore.units()));
        changedResources.add(semaphore);
        grantWaiting();
        return new CoordinationResponse.Done();
    }

    CoordinationResponse forceRelease(CoordinationRequest.ForceRelease ask) {
        var resourceHold = holding(ask.resourceRequest(), ask.ownerId());
        if (resourceHold == null || resourceHold.token() != ask.token()) {
            return Rejections.notHeldBy(ask.resourceRequest(), ask.token());
        }
        releaseAll(ask.resourceRequest(), ask.ownerId(), resourceHold);
        var before = value(CoordinationKeys.forcedReleases(ask.ownerId().session()));
        keys.put(
                CoordinationKeys.forcedReleases(ask.ownerId().session()),
                ForcedReleases.decode(before).with(ask, ask.by()).encode());
        grantWaiting();
        return new CoordinationResponse.Done();
    }

    /// A lease has ended: that of a session, or the timer of a hold.
    void leaseEnded(long lease, boolean isExpiry) {
        var timer = value(CoordinationKeys.timer(lease));
        if (timer != null) {
            keys.delete(CoordinationKeys.timer(lease));
            holdExpired(lease, QueuedRequest.decode(timer).ask());
        } else {
            sessionEnded(lease, isExpiry);
        }
        grantWaiting();
    }

    private void holdExpired(long timer, CoordinationRequest.Acquire ask) {
        for (ResourceRequest resourceRequest : ask.resources()) {
            var resourceHold = holding(resourceRequest, ask.ownerId());
            if (resourceHold != null && resourceHold.timer() == timer) {
                releaseAll(resourceRequest, ask.ownerId(), resourceHold);
            }
        }
    }

    private void sessionEnded(long session, boolean isExpiry) {
        for (var pair : keys.range(CoordinationKeys.allWaits(session), Integer.MAX_VALUE)) {
            dequeue(QueuedRequest.decode(pair.value()));
        }
        var held = keys.range(CoordinationKeys.sessionHolds(session), Integer.MAX_VALUE);
        var described = value(CoordinationKeys.session(session));
        long delaySeconds = described == null || !isExpiry
                ? 0
                : SessionRecord.decode(described).lockDelaySeconds();
        // A lease that no client renews keeps the resources of the session locked.
        long heir = delaySeconds > 0 && !held.isEmpty() ? keys.grantLease(Duration.ofSeconds(delaySeconds)) : 0;
        for (var pair : held) {
            var sessionHold = CoordinationKeys.sessionHold(session, pair.key());
            var resourceHold = holding(sessionHold.resourceRequest(), sessionHold.ownerId());
            if (resourceHold == null) {
                throw new IllegalStateException("there is no hold for this key of its session: " + pair.key());
            }
            releaseAll(sessionHold.resourceRequest(), sessionHold.ownerId(), resourceHold);
            if (heir != 0) {
                var its = new OwnerId(heir, sessionHold.ownerId().owner());
                hold(
                        sessionHold.resourceRequest(),
                        its,
                        resourceState(sessionHold.resourceRequest()),
                        null,
                        resourceHold.withoutTimer());
            }
        }
        for (var pair : keys.range(CoordinationKeys.allCancelled(session), Integer.MAX_VALUE)) {
            keys.delete(pair.key());
        }
        keys.delete(CoordinationKeys.session(session));
        keys.delete(CoordinationKeys.forcedReleases(session));
    }

    private void releaseAll(ResourceRequest resourceRequest, OwnerId who, ResourceHold resourceHold) {
        var nothing = new ResourceHold(resourceHold.token(), 0, 0, resourceHold.request(), 0, Bytes.EMPTY);
        releaseHeld(resourceRequest, who, resourceHold, nothing);
    }
}
