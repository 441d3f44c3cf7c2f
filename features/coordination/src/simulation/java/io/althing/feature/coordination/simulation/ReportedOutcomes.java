package io.althing.feature.coordination.simulation;

import io.althing.feature.coordination.state.OwnerId;
import io.althing.feature.coordination.state.ResourceRequest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// What responses to coordination requests have reported to clients. The checker compares it with
/// the history.
public final class ReportedOutcomes {
    /// A resource that a client holds.
    public record ReportedHold(OwnerId who, ResourceRequest resourceRequest, long token) {}

    /// Numbers that a client has taken from the counter.
    ///
    /// @param before the number before the first one
    public record CounterRange(long before, long after) {}

    /// A request that is cancelled for good.
    ///
    /// @param fromRevision the revision of the response
    /// @param untilRevision from here on its owner may have cancelled another request, and the
    ///     cluster remembers only the last one
    public record CancelledRequest(OwnerId who, long request, long fromRevision, long untilRevision) {}

    /// A resource that a client has taken from its holder by force.
    ///
    /// @param by the name that the holder is notified with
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

    /// The sum of all counter requests, with or without a response.
    public long requestedNumbers() {
        return requestedNumbers;
    }

    void requestNumbers(long count) {
        requestedNumbers += count;
    }

    /// Call this before a request is cancelled: it may replace an earlier one of the same owner.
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
