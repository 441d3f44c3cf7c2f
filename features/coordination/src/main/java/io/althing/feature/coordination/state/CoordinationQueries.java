package io.althing.feature.coordination.state;

import io.althing.store.data.Bytes;
import io.althing.store.module.KeyspaceView;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Reads the state of resources, sessions and counters.
public final class CoordinationQueries extends ResourceReader {
    private final KeyspaceView keys;

    public CoordinationQueries(KeyspaceView keys) {
        super(keys);
        this.keys = keys;
    }

    /// @param exclusive how often it was acquired exclusively
    /// @param shared units held together with other owners
    /// @param request the owner's last request for it
    public record Holder(OwnerId ownerId, long token, int exclusive, int shared, long request, Bytes value) {}

    /// @param request that waits
    /// @param units [ResourceRequest#ALL] for exclusive access
    public record QueuedOwner(OwnerId ownerId, long place, long request, int units, int priority) {}

    /// @param permits of a semaphore; the size of a barrier; else 0
    /// @param holders the first ones
    /// @param inLine the first waiting owners, in the order in which they are served
    public record ResourceStatus(
            int permits, int holdersCount, int waitingCount, List<Holder> holders, List<QueuedOwner> inLine) {
        public ResourceStatus {
            holders = List.copyOf(holders);
            inLine = List.copyOf(inLine);
        }
    }

    /// @param limit at most so many holders and so many waiting owners
    public ResourceStatus status(ResourceRequest resourceRequest, int limit) {
        var resourceState = knownResourceState(resourceRequest);
        if (resourceState == null) {
            return new ResourceStatus(0, 0, 0, List.of(), List.of());
        }
        var holders = new ArrayList<Holder>();
        for (var pair : keys.range(CoordinationKeys.allHolds(resourceRequest), limit)) {
            var resourceHold = ResourceHold.decode(pair.value());
            holders.add(new Holder(
                    CoordinationKeys.holder(resourceRequest, pair.key()),
                    resourceHold.token(),
                    resourceHold.exclusive(),
                    resourceHold.shared(),
                    resourceHold.request(),
                    resourceHold.value()));
        }
        var inLine = new ArrayList<QueuedOwner>();
        for (var pair : keys.range(CoordinationKeys.queue(resourceRequest), limit)) {
            var who = CoordinationKeys.waiter(pair.value());
            var queuedRequest = waiter(who);
            if (queuedRequest != null) {
                inLine.add(inLine(resourceRequest, who, queuedRequest));
            }
        }
        int permits = resourceRequest.resourceType().isSized() ? resourceState.capacity() : 0;
        return new ResourceStatus(permits, resourceState.holders(), resourceState.waiting(), holders, inLine);
    }

    /// Whether the request would wait behind at least so many others now.
    public boolean mustWaitBehind(CoordinationRequest.Acquire ask, int others) {
        if (!ask.options().waits() || ask.options().barges() || ask.options().priority() != 0) {
            return false;
        }
        for (ResourceRequest resourceRequest : ask.resources()) {
            var resourceState = knownResourceState(resourceRequest);
            if (resourceState != null
                    && resourceState.waiting() >= others
                    && holding(resourceRequest, ask.ownerId()) == null) {
                return true;
            }
        }
        return false;
    }

    /// Numbers of sessions, holds, waiting owners, counters and worker numbers.
    ///
    /// @param holds owners that hold something, once for each resource
    /// @param waiting owners with a waiting request
    /// @param workers worker numbers that were ever taken
    public record Totals(int sessions, int holds, int waiting, int counters, int workers) {}

    /// Cheap, however many there are.
    public Totals totals() {
        return new Totals(
                keys.count(CoordinationKeys.all("session")),
                keys.count(CoordinationKeys.all("hold")),
                keys.count(CoordinationKeys.all("wait")),
                keys.count(CoordinationKeys.all("count")),
                keys.count(CoordinationKeys.all("worker")));
    }

    private static QueuedOwner inLine(ResourceRequest resourceRequest, OwnerId who, QueuedRequest queuedRequest) {
        int units = 0;
        for (ResourceRequest each : queuedRequest.ask().resources()) {
            units = each.isSameResource(resourceRequest) ? each.units() : units;
        }
        var ask = queuedRequest.ask();
        return new QueuedOwner(
                who, queuedRequest.place(), ask.request(), units, ask.options().priority());
    }

    /// The value of a counter; 0 if it was never changed.
    public long counter(Bytes name) {
        return Counters.number(keys, name);
    }

    /// Whether a barrier is open.
    public boolean isOpen(ResourceRequest barrier) {
        return value(CoordinationKeys.open(barrier)) != null;
    }

    /// The current outcome of a request that had to wait.
    public CoordinationResponse outcome(CoordinationRequest.Acquire ask) {
        var queuedRequest = waiter(ask.ownerId());
        if (queuedRequest != null && queuedRequest.ask().request() == ask.request()) {
            return new CoordinationResponse.Waiting(queuedRequest.place());
        }
        var granted = granted(ask);
        if (granted != null) {
            return granted;
        }
        return keys.hasLease(ask.ownerId().session())
                ? new CoordinationResponse.Cancelled()
                : Rejections.sessionLost(ask.ownerId().session());
    }

    /// The user of a session; null if it is no session or the user is not known.
    public @Nullable String userOf(long session) {
        var value = value(CoordinationKeys.session(session));
        String user = value == null ? "" : SessionRecord.decode(value).user();
        return user.isEmpty() ? null : user;
    }

    /// The revision of the last forced release of a session; 0 if there was none.
    public long forcedReleaseRevision(long session) {
        var pair = keys.get(CoordinationKeys.forcedReleases(session));
        return pair == null ? 0 : pair.modRevision();
    }

    /// Whether the owner still holds the resource with this token.
    public boolean isHeld(ResourceRequest resourceRequest, OwnerId who, long token) {
        var resourceHold = holding(resourceRequest, who);
        return resourceHold != null && resourceHold.token() == token;
    }

    /// The user who released by force what the owner held with this token: empty if the user is not
    /// known; null if there was no forced release, or it is not stored any more.
    public @Nullable String forceReleasedBy(ResourceRequest resourceRequest, OwnerId who, long token) {
        return ForcedReleases.decode(value(CoordinationKeys.forcedReleases(who.session())))
                .releasedBy(resourceRequest, who.owner(), token);
    }

    /// The names that a lease holds, waits for, or has worker numbers of.
    public List<Bytes> namesOf(long lease) {
        var names = new ArrayList<Bytes>();
        var timer = value(CoordinationKeys.timer(lease));
        if (timer != null) {
            names.addAll(QueuedRequest.decode(timer).ask().names());
        }
        for (var pair : keys.range(CoordinationKeys.allWaits(lease), Integer.MAX_VALUE)) {
            names.addAll(QueuedRequest.decode(pair.value()).ask().names());
        }
        for (var pair : keys.range(CoordinationKeys.sessionHolds(lease), Integer.MAX_VALUE)) {
            names.add(CoordinationKeys.sessionHold(lease, pair.key())
                    .resourceRequest()
                    .name());
        }
        for (var pair : keys.range(CoordinationKeys.sessionWorkerNumbers(lease), Integer.MAX_VALUE)) {
            names.add(CoordinationKeys.pool(CoordinationKeys.worker(pair.key())));
        }
        return names;
    }
}
