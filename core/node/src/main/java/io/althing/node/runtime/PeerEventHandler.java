package io.althing.node.runtime;

import io.althing.node.LeaderInfo;
import io.althing.node.environment.Environment;
import io.althing.node.environment.HandshakeRefusal;
import io.althing.node.environment.PeerListener;
import io.althing.node.environment.PeerMessage;
import io.althing.node.lease.LeaseManager;
import io.althing.node.maintenance.ClockMonitor;
import io.althing.node.maintenance.DiskHealthMonitor;
import io.althing.node.maintenance.SkipAgreement;
import io.althing.node.maintenance.StateHashCheck;
import io.althing.node.maintenance.WarmUpMonitor;
import io.althing.node.membership.ClusterMembership;
import io.althing.node.membership.HealthQueries;
import io.althing.node.membership.MemberReplacements;
import io.althing.node.recovery.PromiseCheck;
import io.althing.node.request.WriteQueue;
import io.althing.raft.RaftInput;
import io.althing.raft.RaftMessage;
import io.althing.raft.membership.MemberId;
import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Passes the events of the network, on its threads, to the other parts of the member.
final class PeerEventHandler implements PeerListener {
    private static final System.Logger LOG = System.getLogger(PeerEventHandler.class.getName());

    private final RaftLoop core;
    private final LeaseManager leases;
    private final SnapshotManager snapshotManager;
    private final ClusterMembership clusterMembership;
    private final MemberReplacements memberReplacements;
    private final StateHashCheck states;
    private final HealthQueries health;
    private final DiskHealthMonitor disk;
    private final SkipAgreement skips;
    private final WarmUpMonitor warmUp;
    private final ClockMonitor clocks;
    private final PeerStreams streams;
    private final @Nullable PromiseCheck promises;
    private final Environment environment;
    private final WriteQueue.BatchSender batchSender;
    private final Runnable onRemoval;

    /// Connects the handler to the other parts of the member.
    ///
    /// @param onRemoval is run when a peer reports that this member has been removed
    PeerEventHandler(
            RaftLoop core,
            LeaseManager leases,
            SnapshotManager snapshotManager,
            ClusterMembership clusterMembership,
            MemberReplacements memberReplacements,
            PeriodicTasks periodicTasks,
            ClockMonitor clocks,
            PeerStreams streams,
            Environment environment,
            WriteQueue.BatchSender batchSender,
            Runnable onRemoval) {
        this.core = core;
        this.leases = leases;
        this.snapshotManager = snapshotManager;
        this.clusterMembership = clusterMembership;
        this.memberReplacements = memberReplacements;
        this.states = periodicTasks.states;
        this.health = periodicTasks.health;
        this.disk = periodicTasks.disk;
        this.skips = periodicTasks.skips;
        this.warmUp = periodicTasks.warmUp;
        this.clocks = clocks;
        this.streams = streams;
        this.promises = periodicTasks.promises;
        this.environment = environment;
        this.batchSender = batchSender;
        this.onRemoval = onRemoval;
    }

    @Override
    public void received(MemberId from, PeerMessage message) {
        switch (message) {
            case PeerMessage.Consensus(RaftMessage.AppendRequest append)
            when skips.isBacklogFull() && !append.entries().isEmpty() -> {}
            case PeerMessage.Consensus(var inner) -> {
                long nowNanos = environment.monotonicClock().nanoTime();
                core.heartbeats.received(from, inner, nowNanos);
                health.contacted(from, from.equals(core.leadership().leader()), nowNanos);
                if (promises == null) {
                    core.postInput(new RaftInput.Received(from, inner));
                }
                tellPromiseCheck(check -> check.received(from, inner));
            }
            case PeerMessage.PromiseReport report -> tellPromiseCheck(check -> check.received(from, report));
            case PeerMessage.Forward forward -> core.post(() -> core.receivedBatches.received(from, forward));
            case PeerMessage.ForwardBulk bulk ->
                core.post(() -> core.receivedBatches.received(from, bulk, core.bulkAdmission));
            case PeerMessage.ForwardRefused(var term, var batchId) ->
                core.post(() -> core.writeQueue.refused(term, batchId));
            case PeerMessage.CommitDelay(var isAllowed) -> core.post(() -> core.onCommitDelay(from, isAllowed));
            case PeerMessage.KeepAlive request -> leases.onKeepAlive(from, request);
            case PeerMessage.LeaseQuery query -> leases.onLeaseQuery(from, query);
            case PeerMessage.KeepAliveReply reply -> leases.answered(reply.requestId(), reply);
            case PeerMessage.LeaseQueryReply answer -> leases.answered(answer.requestId(), answer);
            case PeerMessage.HealthQuery(var requestId) -> core.post(() -> health.onQuery(from, requestId));
            case PeerMessage.HealthReply(var requestId, var view) -> core.post(() -> health.onReply(requestId, view));
            case PeerMessage.StateHashReport report -> core.post(() -> states.reported(from, report));
            case PeerMessage.StateHashReply reply -> core.post(() -> states.replied(reply));
            case PeerMessage.DiskQuery _ -> core.post(() -> disk.onQuery(from));
            case PeerMessage.DiskReport(var slowestNanos) -> core.post(() -> disk.onReport(from, slowestNanos));
            case PeerMessage.SkipQuery(var step) -> core.post(() -> skips.onQuery(from, step));
            case PeerMessage.SkipReport(var step, var state) -> core.post(() -> skips.onReport(from, step, state));
            case PeerMessage.WarmthReport report -> core.post(() -> warmUp.onReport(from, report));
            case PeerMessage.StreamFrame frame -> core.post(() -> streams.received(from, frame));
            case PeerMessage.ClockQuery query -> clocks.answer(from, query);
            case PeerMessage.ClockReport report -> clocks.received(from, report);
            case PeerMessage.SnapshotTransfer snapshotTransfer -> snapshotManager.on(from, snapshotTransfer);
        }
    }

    private void tellPromiseCheck(Consumer<PromiseCheck> event) {
        if (promises instanceof PromiseCheck check) {
            core.post(() -> event.accept(check));
        }
    }

    @Override
    public void connected(MemberId peer) {
        clusterMembership.connected(peer, environment.monotonicClock().nanoTime());
        clocks.ask(peer);
        skips.connected(peer);
        core.post(() -> resend(peer));
        if (warmUp.isOn()) {
            core.post(() -> warmUp.connected(peer));
        }
    }

    /// Sends this member's unapplied batches of writes again after the connection to the leader is
    /// restored, because they may have been lost. The leader ignores those that it already has.
    private void resend(MemberId peer) {
        LeaderInfo leaderInfo = core.leadership();
        if (peer.equals(leaderInfo.leader())) {
            core.writeQueue.addressedTo(leaderInfo.term()).forEach(batchSender::send);
        }
    }

    @Override
    public void disconnected(MemberId peer, boolean isBulk) {
        if (!isBulk) {
            clusterMembership.disconnected(peer);
        }
        if (!isBulk && warmUp.isOn()) {
            core.post(() -> warmUp.disconnected(peer));
        }
        core.postInput(new RaftInput.Unreachable(peer));
        snapshotManager.disconnected(peer);
        streams.disconnected(peer);
    }

    @Override
    public void peerDown(MemberId peer) {
        core.postInput(new RaftInput.PeerDown(peer));
        tellPromiseCheck(check -> check.peerDown(peer));
    }

    @Override
    public void accepted(MemberId peer, UUID directory) {
        clusterMembership.accepted(peer, directory);
        tellPromiseCheck(check -> check.accepted(peer));
        // The peer may have restarted, or its last message may be lost.
        core.post(() -> core.commitNotices.withdraw(peer));
    }

    @Override
    public void unknownPeerConnected(MemberId member, List<String> urls) {
        clusterMembership.addUnknownPeer(member, urls);
    }

    @Override
    public void replacementRequested(MemberId lost, UUID directory, Consumer<String> answer) {
        memberReplacements.request(lost, directory, answer);
    }

    @Override
    public void refused(MemberId by, HandshakeRefusal reason) {
        String text = clusterMembership.refusalMessage(by, reason);
        switch (reason) {
            case WRONG_DIRECTORY -> environment.fatalErrorHandler().rejectedByPeers(text);
            case REMOVED -> onRemoval.run();
            case OTHER_RESTORE -> {
                if (clusterMembership.isOutvotedAfterRefusalBy(by)) {
                    environment.fatalErrorHandler().rejectedByPeers(text);
                } else {
                    LOG.log(System.Logger.Level.ERROR, text);
                }
            }
            case WRONG_MEMBER ->
                LOG.log(
                        clusterMembership.sharesAddress(by) ? System.Logger.Level.INFO : System.Logger.Level.WARNING,
                        text);
            case WRONG_CLUSTER, UNKNOWN_MEMBER, VERSION -> LOG.log(System.Logger.Level.WARNING, text);
        }
    }
}
