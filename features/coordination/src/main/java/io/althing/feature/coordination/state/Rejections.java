package io.althing.feature.coordination.state;

import io.althing.feature.coordination.state.CoordinationResponse.Reason;
import io.althing.feature.coordination.state.CoordinationResponse.Rejected;

/// Messages of refused requests: the reason and what to do.
final class Rejections {
    private Rejections() {}

    static Rejected sessionLost(long session) {
        return new Rejected(
                Reason.SESSION_LOST,
                "session " + Long.toHexString(session) + " has expired or was closed, and its locks were released:"
                        + " stop the work that they protect, then open another session and acquire them again");
    }

    static Rejected notHeld(ResourceRequest resourceRequest) {
        return new Rejected(
                Reason.NOT_HELD,
                named(resourceRequest)
                        + " is not held by this owner in this session: it was released already, its hold time has"
                        + " expired, or it was acquired with another owner name");
    }

    static Rejected notHeldBy(ResourceRequest resourceRequest, long token) {
        return new Rejected(
                Reason.NOT_HELD,
                named(resourceRequest) + " is not held by this owner with token " + token
                        + " any more, so nothing was released: check the current holder");
    }

    static Rejected holdMismatch(ResourceRequest resourceRequest) {
        return new Rejected(
                Reason.HOLD_MISMATCH,
                named(resourceRequest)
                        + " is held in another mode or with fewer permits: release it in the mode, exclusive or shared,"
                        + " and with the permits of the acquisition");
    }

    static Rejected noUpgrade(ResourceRequest resourceRequest) {
        return new Rejected(
                Reason.NO_UPGRADE,
                named(resourceRequest)
                        + " is held shared by this owner and cannot be acquired exclusively: two such owners would wait"
                        + " for each other forever; release it first, or acquire it exclusively from the start");
    }

    static Rejected semaphoreNotFound(ResourceRequest resourceRequest) {
        return new Rejected(
                Reason.SEMAPHORE_NOT_FOUND,
                named(resourceRequest)
                        + (resourceRequest.resourceType() == ResourceType.SEMAPHORE
                                ? " does not exist: set its number of permits in the request, or resize it first"
                                : " does not exist: set its size in the request"));
    }

    static Rejected permitsMismatch(ResourceRequest resourceRequest, int expected, int permits) {
        String mismatch = resourceRequest.units() > permits
                ? resourceRequest.units() + " were requested"
                : "the request expects " + expected;
        return new Rejected(
                Reason.PERMITS_MISMATCH,
                named(resourceRequest) + " has " + permits + " permits, and " + mismatch
                        + ": request fewer, or resize it");
    }

    static Rejected tooManyWaiting(ResourceRequest resourceRequest, int waiting) {
        return new Rejected(
                Reason.TOO_MANY_WAITING,
                waiting + " requests wait for " + named(resourceRequest)
                        + " already: try again later, or distribute the work over more names");
    }

    static Rejected outOfRange(String name, long number, long operand) {
        return new Rejected(
                Reason.OUT_OF_RANGE,
                "the counter \"" + name + "\" is at " + number + ", and adding " + operand
                        + " is beyond 64 bits: reset it, or use another one");
    }

    static Rejected exhausted(String pool, int limit) {
        return new Rejected(
                Reason.EXHAUSTED,
                "all " + limit + " worker numbers of \"" + pool + "\" are in use: stop clients that do not need one,"
                        + " wait until the sessions of stopped clients expire, or use ids with more worker numbers");
    }

    static Rejected notTaken(String pool, int number) {
        return new Rejected(
                Reason.NOT_HELD,
                "worker number " + number + " of \"" + pool
                        + "\" is not held by this owner in this session: stop making ids with it, and acquire another"
                        + " one");
    }

    private static String named(ResourceRequest resourceRequest) {
        return "the " + resourceRequest.resourceType().word() + " \"" + resourceRequest.name() + "\"";
    }
}
