package io.althing.node.maintenance;

import io.althing.node.Member;
import io.althing.node.MemberOptions;
import io.althing.node.condition.DiskState;
import io.althing.node.condition.Warmth;
import io.althing.node.condition.Warmth.State;
import io.althing.node.environment.Environment;
import io.althing.node.environment.PeerMessage;
import io.althing.raft.Raft;
import io.althing.raft.RaftInput;
import io.althing.raft.RaftRole;
import io.althing.raft.membership.MemberId;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/// Determines the [Warmth] of a running member, and exchanges it with the other members.
///
/// A member is warm once it has followed the log for a fixed time. Until then it can *warm up*,
/// which means that it leaves the leadership and new clients to the others. It does so only while a
/// warm voter reports that it can serve and that the cluster is busy. Without such reports, the
/// member works like any other, so warming up never leaves clients without a server.
///
/// Used on the core thread only.
public final class WarmUpMonitor {
    private static final System.Logger LOG = System.getLogger(WarmUpMonitor.class.getName());
    private static final long SECOND_NANOS = 1_000_000_000L;

    /// For how long one busy second makes the cluster count as busy. An election is no idle time.
    private static final long BUSY_NANOS = 5 * SECOND_NANOS;

    /// A report is valid for an election timeout, but at least for three ticks.
    private static final long REPORT_NANOS_MIN = 300_000_000L;

    private record Received(PeerMessage.WarmthReport report, long atNanos) {}

    private final Raft raft;
    private final Member member;
    private final Consumer<RaftInput> step;
    private final Environment environment;
    private final MemberOptions.WarmUp options;
    private final Warmth warmth;
    private final long reportNanos;
    private final Map<MemberId, Received> peers = new TreeMap<>();

    private State state = State.COLD;
    private PeerMessage.WarmthReport own = new PeerMessage.WarmthReport(State.COLD, false);
    private boolean isYielding;

    /// Whether the member has served as a cold member for so long that it does not begin to warm up
    /// any more. Its readiness would otherwise come and go with the load.
    private boolean isInService;

    private long behindNanos;
    private long replaceableNanos;
    private long nextReportNanos;
    private long sampleNanos;
    private long sampleRevision = Long.MAX_VALUE;
    private long busyUntilNanos;

    public WarmUpMonitor(
            Raft raft, Member member, Consumer<RaftInput> step, Environment environment, MemberOptions options) {
        this.raft = raft;
        this.member = member;
        this.step = step;
        this.environment = environment;
        this.options = options.consensus().warmUp();
        this.warmth = environment.condition().warmth();
        this.reportNanos =
                Math.max(REPORT_NANOS_MIN, options.consensus().electionTimeout().toNanos());
        long nowNanos = environment.monotonicClock().nanoTime();
        this.behindNanos = nowNanos;
        this.replaceableNanos = nowNanos;
        this.nextReportNanos = nowNanos;
        this.sampleNanos = nowNanos;
        this.busyUntilNanos = nowNanos;
        warmth.set(isOn() ? State.COLD : State.WARM);
    }

    /// Returns whether the member takes part in warm-ups. Thread-safe.
    public boolean isOn() {
        return !options.time().isZero();
    }

    /// Reports to a peer at once, so that a peer that has just started knows its state before its
    /// first client arrives.
    public void connected(MemberId peer) {
        environment.peerNetwork().send(peer, own);
    }

    public void disconnected(MemberId peer) {
        peers.remove(peer);
        update(environment.monotonicClock().nanoTime());
    }

    public void onReport(MemberId from, PeerMessage.WarmthReport report) {
        long nowNanos = environment.monotonicClock().nanoTime();
        peers.put(from, new Received(report, nowNanos));
        update(nowNanos);
    }

    public void tick(long nowNanos) {
        if (!isOn()) {
            return;
        }
        sampleLoad(nowNanos);
        update(nowNanos);
        State current = warmth.state();
        var report = new PeerMessage.WarmthReport(
                current == State.WARM && !canServe() ? State.COLD : current, busyUntilNanos - nowNanos > 0);
        if (!report.equals(own) || nextReportNanos - nowNanos <= 0) {
            own = report;
            nextReportNanos = nowNanos + reportNanos / 4;
            Raft.RaftStatus status = raft.status();
            status.configuration().members().stream()
                    .filter(id -> !id.equals(status.self()))
                    .forEach(this::connected);
        }
    }

    private void sampleLoad(long nowNanos) {
        long elapsedNanos = nowNanos - sampleNanos;
        if (elapsedNanos >= SECOND_NANOS) {
            long revision = member.store().applied().revision();
            if ((double) (revision - sampleRevision) * SECOND_NANOS / elapsedNanos >= options.busyChangesPerSecond()) {
                busyUntilNanos = nowNanos + BUSY_NANOS;
            }
            sampleRevision = revision;
            sampleNanos = nowNanos;
        }
    }

    /// Returns whether this member can take the place of a member that warms up.
    private boolean canServe() {
        return environment.condition().disk().state == DiskState.OK
                && environment.condition().apply().whyBlocked().isEmpty()
                && member.sinceLeaderContact().toNanos() < 3 * reportNanos;
    }

    private void update(long nowNanos) {
        if (!isOn()) {
            return;
        }
        peers.values().removeIf(peer -> nowNanos - peer.atNanos > reportNanos);
        Map<Long, State> states = new TreeMap<>();
        peers.forEach((id, peer) -> states.put(id.value(), peer.report.state()));
        warmth.setPeers(states);
        if (state == State.WARM) {
            return;
        }
        Raft.RaftStatus status = raft.status();
        enter(next(status, nowNanos));
        boolean yields = state == State.WARMING_UP
                && peers.keySet().stream().anyMatch(id -> !id.equals(status.leader()) && isSubstitute(id, status));
        if (yields != isYielding) {
            isYielding = yields;
            step.accept(new RaftInput.YieldElections(yields));
        }
    }

    private State next(Raft.RaftStatus status, long nowNanos) {
        boolean isReplaceable =
                status.role() != RaftRole.LEADER && peers.keySet().stream().anyMatch(id -> isSubstitute(id, status));
        if (!member.isCaughtUp()) {
            behindNanos = nowNanos;
        }
        if (isReplaceable || !member.isCaughtUp()) {
            replaceableNanos = nowNanos;
        }
        isInService |= nowNanos - replaceableNanos > 2 * reportNanos;
        if (nowNanos - behindNanos >= options.time().toNanos()) {
            return State.WARM;
        }
        return isReplaceable && !isInService ? State.WARMING_UP : State.COLD;
    }

    private boolean isSubstitute(MemberId id, Raft.RaftStatus status) {
        Received peer = peers.get(id);
        return peer != null
                && peer.report.state() == State.WARM
                && peer.report.isBusy()
                && status.configuration().isVoter(id);
    }

    private void enter(State next) {
        if (next == state) {
            return;
        }
        if (next == State.WARMING_UP) {
            LOG.log(
                    System.Logger.Level.INFO,
                    "event=warming_up seconds={0} note=\"this member leaves the leadership and new clients to the"
                            + " warm members, and is not ready until then\"",
                    Long.toString(options.time().toSeconds()));
        } else if (state == State.WARMING_UP) {
            LOG.log(System.Logger.Level.INFO, "event=warm_up_ended state={0}", next.label());
        }
        state = next;
        warmth.set(next);
    }
}
