package io.althing.feature.coordination.simulation;

import io.althing.feature.coordination.state.OwnerId;
import io.althing.feature.coordination.state.ResourceRequest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Records the outcomes that clients were told in the responses to their coordination requests.
/// [CoordinationCheck] compares them with the history.
public final class ReportedOutcomes {
    /// A resource that a client was told it holds.
    public record ReportedHold(OwnerId who, ResourceRequest resourceRequest, long token) {}

    /// A range of numbers that a client has taken from the counter.
    ///
    /// @param before the counter's value before the request; the range begins with the next number
    public record CounterRange(long before, long after) {}

    /// A request that was reported as cancelled, and so must not be executed between two revisions.
    ///
    /// @param fromRevision the revision of the response that reported the cancellation
    /// @param untilRevision the revision after which the owner may have cancelled another request;
    ///     the cluster remembers only the latest cancellation of an owner
    public record CancelledRequest(OwnerId who, long request, long fromRevision, long untilRevision) {}

    /// A hold that a client has released by force.
    ///
    /// @param by the user name that is reported to the holder
    /// @param revision the revision of the response
    public record ForcedRelease(OwnerId who, ResourceRequest resourceRequest, long token, String by, long revision) {}

    private final List<ReportedHold> holds = new ArrayList<>();
    private final List<CounterRange> counterRanges = new ArrayList<>();
    private final List<ForcedRelease> forcedReleases = new ArrayList<>();
    private final List<CancelledRequest> cancelled = new ArrayList<>();
    private final Map<OwnerId, CancelledRequest> lastCancelled = new HashMap<>();
    private long requestedNumbers;

    public List<ReportedHold> holds() {
        return holds;
    }

    public List<CounterRange> counterRanges() {
        return counterRanges;
    }

    public List<ForcedRelease> forcedReleases() {
        return forcedReleases;
    }

    public List<CancelledRequest> cancelledRequests() {
        List<CancelledRequest> all = new ArrayList<>(cancelled);
        all.addAll(lastCancelled.values());
        return all;
    }

    /// Returns the sum of the amounts in all counter requests, whether or not they got a response.
    public long requestedNumbers() {
        return requestedNumbers;
    }

    void requestNumbers(long count) {
        requestedNumbers += count;
    }

    /// Records that an owner is about to cancel a request. From then on, the cluster may forget the
    /// owner's previous cancellation.
    void cancelling(OwnerId who, long request, long observedRevision) {
        CancelledRequest before = lastCancelled.get(who);
        if (before != null && before.request() != request) {
            lastCancelled.remove(who);
            cancelled.add(new CancelledRequest(who, before.request(), before.fromRevision(), observedRevision));
        }
    }

    void cancelled(OwnerId who, long request, long revision) {
        lastCancelled.putIfAbsent(who, new CancelledRequest(who, request, revision, Long.MAX_VALUE));
    }
}
