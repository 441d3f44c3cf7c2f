package io.althing.simulation.check;

import io.althing.simulation.workload.ProtectedCounter;
import io.althing.simulation.workload.RecordedLease;
import io.althing.store.data.Bytes;
import io.althing.store.watch.KeyEvent;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.function.LongUnaryOperator;

/// Checks leases and the locks that are built on them. No lease may expire before its TTL, the
/// fencing tokens of a lock must increase, and a resource that checks tokens must not lose an
/// update.
public final class LeaseCheck {
    /// The tolerance for the store's clocks, in addition to their drift. It is small, because
    /// timers may fire late but never early.
    private static final long SLACK_NANOS = 1_000_000L;

    private final SortedMap<Long, List<KeyEvent>> history;
    private final LongUnaryOperator firstObservedNanos;
    private final double clockDrift;
    private long checked;

    public LeaseCheck(HistoryRecorder historyRecorder, double clockDrift) {
        this(historyRecorder.history(), historyRecorder::firstObservedNanos, clockDrift);
    }

    /// Creates a check for the given history.
    ///
    /// @param firstObservedNanos returns the time at which any member first reported a revision
    public LeaseCheck(
            SortedMap<Long, List<KeyEvent>> history, LongUnaryOperator firstObservedNanos, double clockDrift) {
        this.history = history;
        this.firstObservedNanos = firstObservedNanos;
        this.clockDrift = clockDrift;
    }

    public long checked() {
        return checked;
    }

    /// Checks the recorded leases, and the counters that their locks protect.
    ///
    /// @throws AssertionError if a guarantee is violated
    public void check(List<RecordedLease> recordedLeases, List<ProtectedCounter> protectedCounters) {
        Map<String, RecordedLease> byValue = new HashMap<>();
        recordedLeases.forEach(recordedLease -> byValue.put(recordedLease.value, recordedLease));
        checkEnds(byValue);
        checkTokens(recordedLeases);
        recordedLeases.forEach(
                recordedLease -> checkLife(recordedLease, recordedLease.foundExpiredAfterNanos(), "was gone"));
        protectedCounters.forEach(protectedCounter -> Checks.require(
                protectedCounter.lostFenced() == 0,
                () -> "fencing tokens lost " + protectedCounter.lostFenced() + " updates"));
        checked += recordedLeases.size();
    }

    private void checkEnds(Map<String, RecordedLease> byValue) {
        Map<Bytes, RecordedLease> holders = new HashMap<>();
        history.forEach((revision, keyEvents) -> {
            for (KeyEvent keyEvent : keyEvents) {
                Bytes key = keyEvent.pair().key();
                if (keyEvent.isDelete()) {
                    RecordedLease recordedLease = holders.remove(key);
                    if (recordedLease != null) {
                        checkEnd(recordedLease, firstObservedNanos.applyAsLong(revision));
                    }
                } else {
                    RecordedLease recordedLease =
                            byValue.get(keyEvent.pair().value().toString());
                    if (recordedLease != null) {
                        RecordedLease other = holders.put(key, recordedLease);
                        Checks.require(other == null, () -> "two clients hold " + key + " at revision " + revision);
                    }
                }
            }
        });
    }

    private void checkEnd(RecordedLease recordedLease, long atNanos) {
        if (recordedLease.endedNanos() < atNanos) {
            return;
        }
        checkLife(recordedLease, atNanos - recordedLease.renewedNanos(), "ended");
    }

    private void checkLife(RecordedLease recordedLease, long livedNanos, String how) {
        // On a clock that runs fast, the TTL is over after less true time.
        long leastNanos = (long) (recordedLease.ttlNanos / (1 + clockDrift)) - SLACK_NANOS;
        Checks.require(
                livedNanos >= leastNanos,
                () -> "lease " + recordedLease.leaseId + " of " + recordedLease.ttlNanos + " ns " + how + " "
                        + livedNanos + " ns after it was renewed");
    }

    private static void checkTokens(List<RecordedLease> recordedLeases) {
        Map<Bytes, Long> greatest = new HashMap<>();
        for (RecordedLease recordedLease : recordedLeases.stream()
                .filter(each -> each.token() > 0)
                .sorted((a, b) -> Long.compare(a.token(), b.token()))
                .toList()) {
            Long before = greatest.put(recordedLease.lock, recordedLease.token());
            Checks.require(
                    before == null || before < recordedLease.token(),
                    () -> "two holders of " + recordedLease.lock + " have the token " + recordedLease.token());
        }
    }
}
