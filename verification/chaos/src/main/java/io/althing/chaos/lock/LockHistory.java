package io.althing.chaos.lock;

import io.althing.chaos.load.ClientHistory;
import io.althing.simulation.check.Checks;
import java.time.Duration;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// The reports of the lock clients between two pauses, together with the cluster's events against
/// which they are checked.
record LockHistory(
        LockLogCheck lockLogCheck,
        LockEvents lockEvents,
        LockClientReports lockClientReports,
        LockClientReports.ReportBatch reportBatch,
        RevisionClock.ObservedTimes moments,
        List<ProcessFault> processFaults,
        LostUpdateCheck lostUpdateCheck,
        List<RegisterServer.Write> writes,
        LockStatistics lockStatistics)
        implements ClientHistory {
    /// How long after its TTL a session without heartbeats may still exist while the cluster
    /// serves. This allows for a busy machine.
    private static final Duration LATE_MAX = Duration.ofSeconds(2);

    @Override
    public CheckCounts check() {
        lockLogCheck.follow(lockEvents.claims());
        lockLogCheck.requireIdle();
        lockStatistics.waitsThroughElections += lockLogCheck.takeWaits().stream()
                .filter(each -> moments.hasNewLeader(each.from(), each.until()))
                .count();
        Checks.require(
                reportBatch.unexpected().isEmpty(),
                () -> "a request failed without a fault: " + reportBatch.unexpected());
        reportBatch.grants().forEach(this::requireGranted);
        reportBatch.safeLooks().forEach(this::requireHeld);
        requireNoStaleGrantSafe();
        processFaults.forEach(this::requireSessionEnded);
        lockStatistics.refused += reportBatch.refused().size();
        lostUpdateCheck.check(writes, lockEvents.resources(), lockStatistics);
        return new CheckCounts(
                lockEvents.claims().size()
                        + reportBatch.grants().size()
                        + reportBatch.safeLooks().size()
                        + processFaults.size()
                        + writes.size()
                        + lockEvents.resources().size(),
                0);
    }

    private void requireGranted(LockClientReport.Granted granted) {
        Checks.require(
                lockLogCheck.end(granted.lockHold()) > 0,
                () -> "a client was granted what the log does not contain: " + granted);
        Checks.require(
                !lockLogCheck.wasGrantedAgain(granted.lockHold()),
                () -> "a request was granted a second time, although its client knew of the first: " + granted);
    }

    /// Checks that a client that found its grant safe really held it at that moment, according to
    /// the cluster's events.
    private void requireHeld(LockClientReport.SafetyChecked safetyChecked) {
        lockStatistics.safeLooks++;
        long end = lockLogCheck.end(safetyChecked.lockHold());
        Checks.require(end > 0, () -> "a grant that the log does not contain is reported safe: " + safetyChecked);
        long overNanos = end == LockLogCheck.OPEN ? Long.MAX_VALUE : moments.atLatestNanos(end);
        Checks.require(
                safetyChecked.atNanos() <= overNanos,
                () -> safetyChecked + ": was reported safe " + (safetyChecked.atNanos() - overNanos) / 1_000
                        + " µs after its end was observable, at revision " + end);
    }

    /// Checks safety from the clients' reports alone. Once a client knows of its grant, no
    /// conflicting grant with an earlier token may be reported safe.
    private void requireNoStaleGrantSafe() {
        Map<ContendedResource, Safety> alone = new EnumMap<>(ContendedResource.class);
        Map<ContendedResource, Safety> any = new EnumMap<>(ContendedResource.class);
        Map<LockHold, Long> last = new HashMap<>();
        reportBatch.safeLooks().forEach(each -> last.merge(each.lockHold(), each.atNanos(), Math::max));
        List<LockClientReport.Granted> inOrder = reportBatch.grants().stream()
                .filter(each -> each.lockHold().what() != ContendedResource.SEMAPHORE)
                .sorted(Comparator.comparingLong(each -> each.lockHold().token()))
                .toList();
        for (LockClientReport.Granted each : inOrder) {
            ContendedResource what = each.lockHold().what();
            Safety before = (each.isAlone() ? any : alone).get(what);
            Checks.require(
                    before == null
                            || before.lockHold.token() == each.lockHold().token()
                            || before.untilNanos <= each.knownNanos(),
                    () -> each + " was known, and " + before + " was reported safe later");
            Safety its = new Safety(each.lockHold(), last.getOrDefault(each.lockHold(), 0L));
            any.merge(what, its, Safety::later);
            if (each.isAlone()) {
                alone.merge(what, its, Safety::later);
            }
        }
    }

    private record Safety(LockHold lockHold, long untilNanos) {
        Safety later(Safety other) {
            return other.untilNanos > untilNanos ? other : this;
        }
    }

    /// Checks that the sessions of a killed or paused process ended within their TTL, plus a
    /// tolerance.
    private void requireSessionEnded(ProcessFault processFault) {
        lockStatistics.stops += processFault.isKill() ? 0 : 1;
        lockStatistics.deaths += processFault.isKill() ? 1 : 0;
        for (long session : processFault.sessions()) {
            long end = lockLogCheck.sessionEnd(session);
            long overNanos = end == LockLogCheck.OPEN ? Long.MAX_VALUE : moments.atLatestNanos(end);
            if (end != LockLogCheck.OPEN && overNanos <= processFault.fromNanos()) {
                continue;
            }
            long lastsNanos = Duration.ofSeconds(lockClientReports.ttlSeconds(session))
                    .plus(LATE_MAX)
                    .toNanos();
            long dueNanos = moments.dueNanos(processFault.fromNanos(), lastsNanos);
            lockStatistics.due += dueNanos < processFault.untilNanos() ? 1 : 0;
            boolean isUndisturbed = dueNanos == processFault.fromNanos() + lastsNanos;
            if (isUndisturbed && overNanos <= processFault.untilNanos()) {
                lockStatistics.passed(overNanos - processFault.fromNanos());
            }
            Checks.require(
                    overNanos <= dueNanos || dueNanos >= processFault.untilNanos(),
                    () -> "session " + Long.toHexString(session) + " of a paused or killed process ended "
                            + (end == LockLogCheck.OPEN
                                    ? "not at all"
                                    : (overNanos - processFault.fromNanos()) / 1_000_000 + " ms later")
                            + ", and was due within " + (dueNanos - processFault.fromNanos()) / 1_000_000 + " ms: "
                            + processFault);
        }
    }

    @Override
    public Stream<String> lines() {
        return Stream.of(
                        reportBatch.grants().stream(),
                        reportBatch.safeLooks().stream(),
                        processFaults.stream(),
                        writes.stream(),
                        lockEvents.claims().entrySet().stream(),
                        lockEvents.resources().entrySet().stream())
                .flatMap(each -> each)
                .map(Object::toString);
    }
}
