package io.althing.chaos.lock;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/// Collects the reports of all client processes. Thread-safe.
final class LockClientReports {
    /// The names of the exceptions that are expected while members and sessions fail.
    private static final Set<String> EXPECTED =
            Set.of("SessionLostException", "UnavailableException", "UnknownOutcomeException");

    private final Map<Long, Long> ttlSeconds = new HashMap<>();
    private final Map<Long, Integer> processes = new HashMap<>();
    private final Map<String, Long> failures = new TreeMap<>();
    private ReportBatch batch = new ReportBatch();
    private long unsafeLooks;
    private long lost;

    /// The reports that arrived between two pauses.
    ///
    /// @param safeLooks the checks in which a client found its grant safe
    /// @param refused the accesses that a protected resource rejected because of a stale token
    /// @param unexpected the failed requests that no fault explains
    record ReportBatch(
            List<LockClientReport.Granted> grants,
            List<LockClientReport.SafetyChecked> safeLooks,
            List<LockClientReport.Refused> refused,
            List<LockClientReport.Failed> unexpected) {
        ReportBatch() {
            this(new ArrayList<>(), new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
        }
    }

    synchronized void add(int process, LockClientReport lockClientReport) {
        switch (lockClientReport) {
            case LockClientReport.SessionOpened(var session, var ttl) -> {
                ttlSeconds.put(session, ttl);
                processes.put(session, process);
            }
            case LockClientReport.Granted granted -> batch.grants.add(granted);
            case LockClientReport.SafetyChecked safetyChecked
            when safetyChecked.isSafe() -> batch.safeLooks.add(safetyChecked);
            case LockClientReport.SafetyChecked _ -> unsafeLooks++;
            case LockClientReport.Refused its -> batch.refused.add(its);
            case LockClientReport.Released(var _, var isLost) -> lost += isLost ? 1 : 0;
            case LockClientReport.Failed failed -> {
                failures.merge(failed.kind(), 1L, Long::sum);
                if (!EXPECTED.contains(failed.kind())) {
                    batch.unexpected.add(failed);
                }
            }
            case LockClientReport.AboutToWrite _, LockClientReport.Idle _ -> {}
        }
    }

    /// Returns the reports so far and forgets them.
    synchronized ReportBatch takeReports() {
        ReportBatch taken = batch;
        batch = new ReportBatch();
        return taken;
    }

    /// Returns the TTL of a session, or 0 if the session is unknown.
    synchronized long ttlSeconds(long session) {
        return ttlSeconds.getOrDefault(session, 0L);
    }

    /// Returns the ids of all sessions that the process with this index has reported, including
    /// before its restarts.
    synchronized List<Long> sessions(int process) {
        return processes.entrySet().stream()
                .filter(each -> each.getValue() == process)
                .map(Map.Entry::getKey)
                .toList();
    }

    /// Returns how often a holder found that its grant was no longer safe. Holders continue anyway,
    /// to test fencing.
    synchronized long unsafeLooks() {
        return unsafeLooks;
    }

    /// Returns how often a holder found at its release that it had lost the lock.
    synchronized long lost() {
        return lost;
    }

    /// Returns the number of failed requests, by the name of the exception.
    synchronized Map<String, Long> failures() {
        return new TreeMap<>(failures);
    }
}
