package io.althing.feature.coordination.state;

import static io.althing.feature.coordination.state.CoordinationTables.HOLDS;

import io.althing.feature.coordination.state.CoordinationRequest.Acquire;
import io.althing.feature.coordination.state.CoordinationTables.HoldKey;
import io.althing.platform.state.Refusal;
import io.althing.platform.state.RefusalException;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.data.Bytes;
import io.althing.store.module.KeyspaceView;
import io.althing.store.module.Workspace;

/// Creates the refusals of the coordination state machine. Each message names the cause and the
/// next step.
final class Rejections {
    private Rejections() {}

    static void requireSession(KeyspaceView keys, long session) {
        if (!keys.hasLease(session)) {
            throw sessionLost(session);
        }
    }

    static RefusalException sessionLost(long session) {
        return CoordinationReason.SESSION_LOST.because(
                "session " + Long.toHexString(session) + " has expired or was closed, and its locks were released:"
                        + " stop the work that they protect, then open another session and acquire them again");
    }

    static RefusalException notHeld(ResourceId resource) {
        return CoordinationReason.NOT_HELD.because("the " + resource
                + " is not held by this owner in this session: it was released already, its hold time has"
                + " expired, or it was acquired with another owner name");
    }

    static RefusalException notHeldBy(ResourceId resource, long token) {
        return CoordinationReason.NOT_HELD.because("the " + resource + " is not held by this owner with token " + token
                + " any more, so nothing was released: check the current holder");
    }

    static RefusalException noLongerHeld(ResourceId resource, long token) {
        return CoordinationReason.NOT_HELD.because("the " + resource + " is not held by this owner with token " + token
                + " any more, so nothing was changed: acquire it again, and repeat the work that it protects");
    }

    static RefusalException holdMismatch(ResourceId resource) {
        return CoordinationReason.NOT_HELD_SO.because("the " + resource
                + " is held in another mode or with fewer permits: release it in the mode, exclusive or shared,"
                + " and with the permits of the acquisition");
    }

    static RefusalException noUpgrade(ResourceId resource) {
        return CoordinationReason.NO_UPGRADE.because("the " + resource
                + " is held shared by this owner and cannot be acquired exclusively: two such owners would wait"
                + " for each other forever; release it first, or acquire it exclusively from the start");
    }

    static RefusalException semaphoreNotFound(ResourceId resource) {
        return CoordinationReason.NO_SEMAPHORE.because("the " + resource
                + (resource.resourceType() == ResourceType.SEMAPHORE
                        ? " does not exist: set its number of permits in the request, or resize it first"
                        : " does not exist: set its size in the request"));
    }

    static RefusalException permitsMismatch(ResourceRequest wanted, int expected, int permits) {
        String mismatch =
                wanted.units() > permits ? wanted.units() + " were requested" : "the request expects " + expected;
        return CoordinationReason.OTHER_PERMITS.because("the " + wanted.id() + " has " + permits + " permits, and "
                + mismatch + ": request fewer, or resize it");
    }

    static RefusalException tooManyWaiting(ResourceId resource, int waiting) {
        return CoordinationReason.TOO_MANY_WAITING.because(waiting + " requests wait for the " + resource
                + " already: try again later, or distribute the work over more names");
    }

    static RefusalException outOfRange(Bytes name, long number, long operand) {
        return CoordinationReason.OUT_OF_RANGE.because("the counter \"" + name + "\" is at " + number + ", and adding "
                + operand + " is beyond 64 bits: reset it, or use another one");
    }

    static RefusalException requestReused(Bytes name, long before, long after) {
        return CoordinationReason.INVALID.because("a different request with the same request number has changed the"
                + " counter \"" + name + "\" from " + before + " to " + after
                + ", so this request was not applied: use a new random number for each request");
    }

    static RefusalException exhausted(Bytes pool, int limit) {
        return CoordinationReason.EXHAUSTED.because(
                "all " + limit + " worker numbers of \"" + pool + "\" are in use: stop clients that do not need one,"
                        + " wait until the sessions of stopped clients expire, or use ids with more worker numbers");
    }

    static RefusalException notTaken(Bytes pool, int number) {
        return CoordinationReason.NOT_HELD.because("worker number " + number + " of \"" + pool
                + "\" is not held by this owner in this session: stop making ids with it, and acquire another"
                + " one");
    }

    /// Checks that a request with the number of a waiting request has the same content.
    static void requireSameAsWaiting(Workspace keys, Acquire operation, Acquire waiting) {
        requireRepetition(waiting.resources().equals(operation.resources()));
        requireSameValue(keys, operation, waiting.value());
    }

    /// Checks that a request with the number of a granted request has the same content.
    static void requireSameAsGranted(Workspace keys, Acquire operation) {
        var queries = new CoordinationQueries(keys);
        requireRepetition(operation.resources().stream()
                .allMatch(each ->
                        queries.hold(each.id(), operation.ownerId()) instanceof ResourceHold hold && hold.has(each)));
        requireGrantedValue(keys, operation);
    }

    /// Rejects a request that reuses the number of a different request. Otherwise an owner could be
    /// told that it has exclusive access when it has only shared access.
    private static void requireRepetition(boolean isSame) {
        if (!isSame) {
            throw Refusal.Kind.INVALID_ARGUMENT.because(
                    "this request number was used for other resources or another mode: choose a new number");
        }
    }

    /// Compares the value of a repeated request with that of its hold. That is possible only until
    /// the hold changes, because its owner may proclaim another value.
    private static void requireGrantedValue(Workspace keys, Acquire operation) {
        var key = new HoldKey(operation.resources().getFirst().id(), operation.ownerId());
        var row = keys.featureLevel() >= FeatureLevel.SECOND ? HOLDS.row(keys, key) : null;
        if (row != null && row.modRevision() == row.value().token()) {
            requireSameValue(keys, operation, row.value().value());
        }
    }

    private static void requireSameValue(Workspace keys, Acquire operation, Bytes first) {
        if (keys.featureLevel() >= FeatureLevel.SECOND && !first.equals(operation.value())) {
            throw Refusal.Kind.INVALID_ARGUMENT.because(
                    "this request number was used with another value: choose a new number");
        }
    }
}
