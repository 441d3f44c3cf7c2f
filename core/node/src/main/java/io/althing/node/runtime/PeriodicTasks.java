package io.althing.node.runtime;

import io.althing.node.Member;
import io.althing.node.MemberOptions;
import io.althing.node.commit.CommitDemand;
import io.althing.node.condition.Warmth;
import io.althing.node.environment.Environment;
import io.althing.node.maintenance.DiskHealthMonitor;
import io.althing.node.maintenance.ShutdownLeaderTransfer;
import io.althing.node.maintenance.SkipAgreement;
import io.althing.node.maintenance.StateHashCheck;
import io.althing.node.maintenance.WarmUpMonitor;
import io.althing.node.membership.ClusterMembership;
import io.althing.node.membership.FeatureGate;
import io.althing.node.membership.HealthQueries;
import io.althing.node.membership.MembershipChanges;
import io.althing.node.membership.MembershipReconciler;
import io.althing.node.membership.PeerAddressCheck;
import io.althing.node.recovery.DataDirectory;
import io.althing.node.recovery.PromiseCheck;
import io.althing.node.recovery.SkippedCommands;
import io.althing.raft.Raft;
import io.althing.raft.RaftInput;
import io.althing.raft.membership.MemberId;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.cluster.MembershipState;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The tasks that a member runs ten times per second. Used on the core thread only.
final class PeriodicTasks {
    private final MembershipReconciler membershipReconciler;
    private final ShutdownLeaderTransfer shutdownLeaderTransfer;
    final MembershipChanges changes;
    final StateHashCheck states;
    final HealthQueries health;
    final DiskHealthMonitor disk;
    final FeatureGate gate;
    final SkipAgreement skips;
    final WarmUpMonitor warmUp;
    final CommitDemand commitDemand;

    /// Null only in the simulator: see [MemberOptions.StateCheck].
    final @Nullable PromiseCheck promises;

    PeriodicTasks(
            Raft raft,
            SkipHost host,
            SkippedCommands skipped,
            JournalWriter journal,
            Environment environment,
            MemberOptions options,
            DataDirectory directory,
            long incarnation) {
        RaftLoop core = host.core();
        ClusterMembership clusterMembership = host.membership();
        Member member = host.member();
        long electionNanos = options.consensus().electionTimeout().toNanos();
        Warmth warmth = environment.condition().warmth();
        this.membershipReconciler =
                new MembershipReconciler(raft, () -> member.store().membership(), warmth, core::step, electionNanos);
        this.shutdownLeaderTransfer = new ShutdownLeaderTransfer(
                raft, core::leadership, warmth, core::step, clusterMembership::nameOf, electionNanos);
        PeerAddressCheck peerAddressCheck = new PeerAddressCheck(
                options.clusterId(),
                environment.peerNetwork(),
                () -> member.store().membership());
        this.changes = new MembershipChanges(
                member::store,
                clusterMembership,
                peerAddressCheck,
                member::write,
                core::post,
                options.requestTimeoutNanos(),
                options.promotionNanos());
        this.gate = new FeatureGate(
                raft,
                () -> member.store().membership(),
                clusterMembership,
                environment.modules(),
                command -> member.write(command, outcome -> {}));
        this.health = new HealthQueries(raft, clusterMembership, environment, electionNanos);
        this.disk = new DiskHealthMonitor(
                raft, journal, () -> member.store().fullDisks(), core::step, environment, electionNanos);
        this.states = new StateHashCheck(
                raft,
                environment,
                member::store,
                command -> member.write(command, outcome -> {}),
                clusterMembership::nameOf,
                options.stateCheck().interval().toNanos(),
                options.stateCheck().checksInitialState());
        this.skips = new SkipAgreement(raft, environment, skipped, states, host);
        this.warmUp = new WarmUpMonitor(raft, member, core::step, environment, options);
        this.commitDemand = newCommitDemand(core, member, environment);
        var promiseHost = new PromiseHost(core, journal, clusterMembership, member);
        this.promises = options.stateCheck().checksPromises()
                ? new PromiseCheck(raft, environment, directory, promiseHost, incarnation, electionNanos)
                : null;
        core.readIndexQueue.holdUnless(states::isTrusted);
    }

    private static CommitDemand newCommitDemand(RaftLoop core, Member member, Environment environment) {
        return new CommitDemand(
                core::post,
                () -> core.status().commitIndex(),
                () -> member.store().membership().featureLevel() < FeatureLevel.THIRD
                        || member.watches().watcherCount() > 0
                        || core.readIndexQueue.isAwaited(),
                message -> {
                    if (!core.leadership().isSelf() && core.leadership().leader() instanceof MemberId leader) {
                        environment.peerNetwork().send(leader, message);
                    }
                },
                environment.monotonicClock().nanoTime());
    }

    void tick(long nowNanos) {
        membershipReconciler.tick(nowNanos);
        changes.tick(nowNanos);
        shutdownLeaderTransfer.tick(nowNanos);
        states.tick(nowNanos);
        disk.tick(nowNanos);
        gate.tick(nowNanos);
        health.tick(nowNanos);
        skips.tick(nowNanos);
        warmUp.tick(nowNanos);
        commitDemand.tick(nowNanos);
        withPromises(check -> check.tick(nowNanos));
    }

    void withPromises(Consumer<PromiseCheck> action) {
        if (promises != null) {
            action.accept(promises);
        }
    }

    void transferLeadership(long nowNanos, Runnable done) {
        shutdownLeaderTransfer.begin(nowNanos, done);
    }

    void stop() {
        changes.stop();
        health.stop();
        skips.stop();
    }

    /// Gives the [PromiseCheck] access to the other parts of the member.
    private record PromiseHost(RaftLoop core, JournalWriter journal, ClusterMembership members, Member member)
            implements PromiseCheck.Host {
        @Override
        public void step(RaftInput input) {
            core.step(input);
        }

        @Override
        public MembershipState membership() {
            return member.store().membership();
        }

        @Override
        public String nameOf(MemberId id) {
            return members.nameOf(id);
        }

        @Override
        public long submittedSequence() {
            return journal.submittedSequence();
        }

        @Override
        public long durableSequence() {
            return journal.durableSequence();
        }

        @Override
        public Raft.RaftStatus submittedStatus() {
            // The loop publishes its status right after it has handed the writes of a batch to the journal.
            return core.status();
        }
    }
}
