package io.althing.node.maintenance;

import io.althing.node.ClockStatus;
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

    /// A report that was delayed looks like a wrong clock until the next one arrives.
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
    private boolean hasReported;
    private long reportedNanos;
    private Finding logged = Finding.NONE;
    private int differingRounds;

    public ClockMonitor(ClusterClock clock, Raft raft, PeerNetwork network) {
        this.clock = clock;
        this.raft = raft;
        this.network = network;
    }

    /// Reports before any vote, so that a new leader knows the clocks of a majority. Any thread.
    public void connected(MemberId peer) {
        network.send(peer, clock.report());
    }

    /// Another member has reported its clocks. Any thread.
    public void received(MemberId from, ClockReport report, boolean isFromLeader) {
        clock.reported(from, report, isFromLeader);
    }

    public void tick(long nowNanos) {
        if (hasReported && nowNanos - reportedNanos < REPORT_NANOS) {
            return;
        }
        hasReported = true;
        reportedNanos = nowNanos;
        ClockReport report = clock.report();
        for (MemberId member : raft.status().configuration().members()) {
            if (!member.equals(raft.status().self())) {
                network.send(member, report);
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
