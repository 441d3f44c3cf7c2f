package io.althing.client.log;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.lang.System.Logger.Level;
import java.util.Arrays;
import java.util.function.Supplier;

/// Logs once that a client cannot reach its cluster, and once that the cluster responds again.
/// Thread-safe.
public final class OutageLog {
    private static final System.Logger LOG = System.getLogger(OutageLog.class.getName());

    /// How often each member must fail before an outage is reported. One failure is normal: a
    /// connection breaks, and the next one works.
    private static final int FAILURES_MIN = 2;

    private final Supplier<String> causes;

    /// The failures of each member since the last response of any member.
    @GuardedBy("this")
    private final int[] failures;

    @GuardedBy("this")
    private boolean isReported;

    /// Lets a response skip the lock while all is well.
    private volatile boolean hasFailures;

    /// Creates a log for this number of members.
    ///
    /// @param causes describes the last failure of each member
    public OutageLog(int members, Supplier<String> causes) {
        this.failures = new int[members];
        this.causes = causes;
    }

    /// Records that a request or a stream has failed because of the member with this index.
    public synchronized void failed(int member) {
        hasFailures = true;
        failures[member] = Math.min(FAILURES_MIN, failures[member] + 1);
        if (!isReported && Arrays.stream(failures).allMatch(count -> count == FAILURES_MIN)) {
            isReported = true;
            LOG.log(Level.WARNING, "the client cannot reach the cluster, and keeps trying: " + causes.get());
        }
    }

    /// Records a response of any member.
    public void answered() {
        if (hasFailures) {
            recover();
        }
    }

    private synchronized void recover() {
        hasFailures = false;
        Arrays.fill(failures, 0);
        if (isReported) {
            isReported = false;
            LOG.log(Level.INFO, "the client has reached the cluster again");
        }
    }
}
