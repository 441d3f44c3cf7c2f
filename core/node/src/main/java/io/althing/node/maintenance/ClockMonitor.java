package io.althing.node.maintenance;

import io.althing.node.ClockStatus;
import io.althing.node.environment.MonotonicClock;
import io.althing.node.environment.PeerMessage.ClockQuery;
import io.althing.node.environment.PeerMessage.ClockReport;
import io.althing.node.environment.PeerNetwork;
import io.althing.node.request.ClusterClock;
import io.althing.raft.Raft;
import io.althing.raft.membership.MemberId;

/// Exchanges clock reports with the other members, and logs when clocks disagree. Used on the core
/// thread only, unless noted.
public final class ClockMonitor {
    private static final System.Logger LOG = System.getLogger(ClockMonitor.class.getName());
    private static final long REPORT_NANOS = 1_000_000_000L;

    /// A disagreement of clocks is logged only after this many rounds of reports. Clocks that are
    /// all set at the same moment seem to disagree until their next reports arrive.
    private static final int ROUNDS_BEFORE_ALARM = 3;

    private enum Finding {
        NONE,
        OWN_CLOCK_WRONG,
        JUMP_HELD,
        CLUSTER_AHEAD
    }

    private final ClusterClock clock;
    private final Raft raft;
    private final PeerNetwork network;
    private final MonotonicClock monotonicClock;
    private final long incarnation;
    private boolean hasAsked;
    private long askedNanos;
    private Finding logged = Finding.NONE;
    private int differingRounds;

    /// Creates the monitor.
    ///
    /// @param incarnation a random number that is new at each start of this member
    public ClockMonitor(
            ClusterClock clock, Raft raft, PeerNetwork network, MonotonicClock monotonicClock, long incarnation) {
        this.clock = clock;
        this.raft = raft;
        this.network = network;
        this.monotonicClock = monotonicClock;
        this.incarnation = incarnation;
    }

    /// Asks another member for a report of its clocks. Thread-safe.
    public void ask(MemberId peer) {
        network.send(peer, new ClockQuery(incarnation, monotonicClock.nanoTime()));
    }

    /// Answers a query with this member's clocks. It does so at once, so that the report arrives
    /// before the replies to the peer's later messages. Thread-safe.
    public void answer(MemberId from, ClockQuery query) {
        network.send(from, clock.report(query));
        if (!clock.hasReportOf(from)) {
            // Ask again: the peer could not answer an earlier query if it was not yet connected to this member.
            ask(from);
        }
    }

    /// Handles another member's report of its clocks. Thread-safe.
    public void received(MemberId from, ClockReport report) {
        // Ignore the answer to a query from before a restart: its age cannot be computed with this process's
        // monotonic clock.
        if (report.query().incarnation() == incarnation) {
            clock.reported(from, report);
        }
    }

    public void tick(long nowNanos) {
        if (hasAsked && nowNanos - askedNanos < REPORT_NANOS) {
            return;
        }
        hasAsked = true;
        askedNanos = nowNanos;

        for (MemberId member : raft.status().configuration().members()) {
            if (!member.equals(raft.status().self())) {
                ask(member);
            }
        }
        ClockStatus status = clock.status();
        Finding finding = finding(status);
        differingRounds = finding == logged ? 0 : differingRounds + 1;
        if (differingRounds >= ROUNDS_BEFORE_ALARM) {
            differingRounds = 0;
            logged = finding;
            LOG.log(
                    finding == Finding.NONE ? System.Logger.Level.INFO : System.Logger.Level.WARNING,
                    message(finding, status));
        }
    }

    private static Finding finding(ClockStatus status) {
        if (status.ownErrorMillis() != 0) {
            return Finding.OWN_CLOCK_WRONG;
        }
        if (status.behindMillis() == 0) {
            return Finding.NONE;
        }
        return status.behindMillis() > 0 ? Finding.JUMP_HELD : Finding.CLUSTER_AHEAD;
    }

    private static String message(Finding finding, ClockStatus status) {
        return switch (finding) {
            case NONE -> "event=clocks_agree";
            case OWN_CLOCK_WRONG ->
                "event=clock_wrong ahead_millis=" + status.ownErrorMillis()
                        + " advice=\"the cluster ignores the clock of this machine: set it, and check NTP\"";
            case JUMP_HELD ->
                "event=clock_jump_held millis=" + status.behindMillis() + " hold_millis=" + status.holdMillis()
                        + " advice=\"the clocks have jumped ahead, or the cluster was stopped or asleep. What became"
                        + " due by that waits until the hold ends. If the clocks are wrong, set them now; if they are"
                        + " right, do nothing, or run ctl accept-clock-jump\"";
            case CLUSTER_AHEAD ->
                "event=cluster_time_ahead millis=" + -status.behindMillis()
                        + " advice=\"the clocks were set back: check NTP. Delays and time-outs keep their length\"";
        };
    }
}
