package io.althing.chaos.load;

import io.althing.simulation.check.LeaseCheck;
import io.althing.simulation.check.LinearizabilityCheck;
import io.althing.simulation.check.RevisionCheck;
import io.althing.simulation.check.SerializabilityCheck;
import io.althing.simulation.check.WatchCheck;
import io.althing.simulation.workload.ProtectedCounter;
import io.althing.simulation.workload.RecordedCall;
import io.althing.simulation.workload.RecordedLease;
import io.althing.simulation.workload.WatchWorkload.RecordedWatch;
import io.althing.store.watch.KeyEvent;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.stream.Stream;

/// The history of a [KeyValueLoad] between two pauses. All keys are deleted at each pause, so the
/// history begins and ends without keys.
///
/// @param since the revision just before the history begins
/// @param firstToldNanos the time at which each revision was first reported
public record KeyValueHistory(
        long since,
        SortedMap<Long, List<KeyEvent>> history,
        Map<Long, Long> firstToldNanos,
        List<RecordedCall> recordedCalls,
        List<RecordedWatch> recordedWatches,
        List<RecordedLease> recordedLeases,
        List<ProtectedCounter> protectedCounters)
        implements ClientHistory {
    @Override
    public CheckCounts check() {
        List<RecordedCall> within =
                recordedCalls.stream().filter(this::isWithin).toList();
        RevisionCheck revisions = new RevisionCheck(history, within, since);
        LinearizabilityCheck blind = new LinearizabilityCheck(within);
        SerializabilityCheck graph = new SerializabilityCheck(within);
        WatchCheck watches = new WatchCheck(history);
        // Allow no clock drift: faults shift only wall clocks, and leases must not depend on those.
        LeaseCheck leases =
                new LeaseCheck(history, revision -> firstToldNanos.getOrDefault(revision, Long.MAX_VALUE), 0);
        revisions.check();
        blind.check();
        graph.check();
        watches.check(recordedWatches);
        leases.check(recordedLeases, protectedCounters);
        return new CheckCounts(
                revisions.checked() + blind.checked() + graph.checked() + watches.checked() + leases.checked(),
                blind.undecided());
    }

    /// Returns whether the call can be checked against this history. A read at an old revision, or
    /// a local read from a member that lags, may return data from before the history began.
    private boolean isWithin(RecordedCall recordedCall) {
        boolean isPast = recordedCall.query != null
                && recordedCall.query.revision() > 0
                && recordedCall.query.revision() < since;
        boolean isLate = recordedCall.kind == RecordedCall.Kind.LOCAL_READ
                && recordedCall.result() != null
                && recordedCall.result().revision() < since;
        return !isPast && !isLate;
    }

    /// Returns one line for every call and every revision.
    @Override
    public Stream<String> lines() {
        Stream<String> asked = recordedCalls.stream()
                .map(recordedCall ->
                        recordedCall.begunNanos + " to " + recordedCall.endedNanos() + "  " + recordedCall);
        Stream<String> happened =
                history.entrySet().stream().map(each -> "revision " + each.getKey() + "  " + each.getValue());
        return Stream.concat(asked, happened);
    }
}
