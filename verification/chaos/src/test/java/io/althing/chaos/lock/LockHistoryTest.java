package io.althing.chaos.lock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Session 1 holds a lock and expires, then session 2 holds it. One revision is created per second.
class LockHistoryTest {
    private static final long SECOND = 1_000_000_000L;

    private final LockScenario lockScenario = new LockScenario();
    private final LockClientReports lockClientReports = new LockClientReports();
    private final LockStatistics lockStatistics = new LockStatistics();
    private final List<ProcessFault> processFaults = new ArrayList<>();
    private final List<RegisterServer.Write> writes = new ArrayList<>();
    private final LockHold first;
    private final LockHold second;
    private final long handedOver;

    LockHistoryTest() {
        lockScenario.acquire(1, ContendedResource.FAIR).acquire(2, ContendedResource.FAIR);
        first = lockScenario.hold(1, ContendedResource.FAIR);
        lockScenario.expire(1);
        handedOver = lockScenario.revision();
        second = lockScenario.hold(2, ContendedResource.FAIR);
        lockScenario.release(2, ContendedResource.FAIR);
        lockClientReports.add(0, new LockClientReport.SessionOpened(1, 2));
        lockClientReports.add(1, new LockClientReport.SessionOpened(2, 2));
    }

    private static long at(long revision) {
        return revision * SECOND;
    }

    private void granted(LockHold lockHold, long knownNanos) {
        lockClientReports.add(0, new LockClientReport.Granted(lockHold, true, knownNanos));
    }

    private void safe(LockHold lockHold, long atNanos) {
        lockClientReports.add(0, new LockClientReport.SafetyChecked(lockHold, true, atNanos));
    }

    private void check() {
        RevisionClock revisionClock = new RevisionClock();
        for (long revision = 1; revision <= lockScenario.revision(); revision++) {
            revisionClock.observed(at(revision), revision);
        }
        new LockHistory(
                        new LockLogCheck(),
                        lockScenario.log(),
                        lockClientReports,
                        lockClientReports.takeReports(),
                        revisionClock.takeObservedTimes(),
                        processFaults,
                        new LostUpdateCheck(),
                        writes,
                        lockStatistics)
                .check();
    }

    @Test
    void aSafeGrantIsValidWhileItIsHeld() {
        granted(first, at(first.token()));
        safe(first, at(handedOver) - 1);
        granted(second, at(handedOver));
        safe(second, at(handedOver) + 1);
        check();
        assertThat(lockStatistics.safeLooks).isEqualTo(2);
    }

    @Test
    void aGrantReportedSafeAfterItsEndIsFound() {
        safe(first, at(handedOver) + 5_000);
        assertThatThrownBy(this::check).hasMessageContaining("was reported safe 5 µs after");
    }

    @Test
    void aGrantReportedSafeDuringTheNextOneIsFound() {
        safe(first, at(handedOver) - 1);
        granted(first, at(first.token()));
        granted(second, at(handedOver) - 2);
        assertThatThrownBy(this::check).hasMessageContaining("was reported safe later");
    }

    @Test
    void aGrantWithAHoldLimitMayBeRepeatedOnlyIfItsClientNeverLearnedOfIt() {
        ContendedResource what = ContendedResource.LIMITED;
        LockHold earlier = lockScenario.acquire(3, what).hold(3, what);
        LockHold later = lockScenario.release(3, what).acquire(3, what).hold(3, what);
        lockScenario.release(3, what);
        granted(later, at(later.token()));
        check();

        granted(earlier, at(earlier.token()));
        assertThatThrownBy(this::check).hasMessageContaining("granted a second time");
    }

    @Test
    void aGrantMissingInTheLogIsFound() {
        granted(new LockHold(ContendedResource.FAIR, 1, first.token() + 1), at(handedOver));
        assertThatThrownBy(this::check).hasMessageContaining("what the log does not contain");
    }

    @Test
    void anUnexpectedFailureIsFound() {
        lockClientReports.add(
                0, new LockClientReport.Failed(ContendedResource.FAIR, "SessionLostException", "its time was over"));
        check();
        lockClientReports.add(
                0, new LockClientReport.Failed(ContendedResource.FAIR, "RefusedException", "it was cancelled"));
        assertThatThrownBy(this::check).hasMessageContaining("it was cancelled");
    }

    @Test
    void sessionsOfKilledProcessesEndWithinTheirTtl() {
        processFaults.add(new ProcessFault(List.of(1L), at(handedOver) - 2 * SECOND, Long.MAX_VALUE));
        check();
        assertThat(lockStatistics.deaths).isEqualTo(1);
        assertThat(lockStatistics.passedSorted()).containsExactly(2 * SECOND);
    }

    @Test
    void aSessionThatLastsTooLongIsFound() {
        processFaults.add(new ProcessFault(List.of(1L), at(handedOver) - 5 * SECOND, Long.MAX_VALUE));
        assertThatThrownBy(this::check).hasMessageContaining("ended 5000 ms later, and was due within 4000 ms");
    }

    @Test
    void aShortPauseMayKeepTheSession() {
        processFaults.add(new ProcessFault(List.of(1L), at(handedOver) - 5 * SECOND, at(handedOver) - 2 * SECOND));
        check();
        assertThat(lockStatistics.stops).isEqualTo(1);
    }

    @Test
    void refusedStaleWritesAreCountedAndAcceptedOnesAreFound() {
        writes.add(new RegisterServer.Write("fair", 8, 0, 1, 8, true, true));
        writes.add(new RegisterServer.Write("fair", 5, 1, 1, 8, false, true));
        check();
        assertThat(lockStatistics.stale).isEqualTo(1);
        assertThat(lockStatistics.staleThoughBelieved).isEqualTo(1);
        writes.add(new RegisterServer.Write("fair", 5, 1, 1, 8, true, false));
        assertThatThrownBy(this::check).hasMessageContaining("1 updates of resources under locks were lost");
    }
}
