package io.althing.node.runtime;

import io.althing.node.CorruptDataException;
import io.althing.node.environment.Environment;
import io.althing.node.lease.LeaseManager;
import io.althing.node.maintenance.StateHashCheck;
import io.althing.node.membership.ClusterMembership;
import io.althing.node.request.ClusterClock;
import io.althing.node.request.SteadyClock;
import io.althing.raft.RaftInput;
import io.althing.raft.membership.Configuration;
import io.althing.raft.membership.MemberId;
import io.althing.store.Store;
import io.althing.store.cluster.MemberAlarm;
import io.althing.store.cluster.SiteRole;
import io.althing.store.cluster.SiteState;
import io.althing.store.command.GrantedLease;
import io.althing.store.module.ClusterTime;
import io.althing.store.module.EntryTime;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;

/// Passes the events of the applier to the other parts of the member.
final class AppliedEntryListener implements Applier.Listener {
    private static final System.Logger LOG = System.getLogger(AppliedEntryListener.class.getName());

    private final RaftLoop core;
    private final ClusterClock clusterClock;
    private final SteadyClock steadyClock;
    private final LeaseManager leases;
    private final StoreFlusher storeFlusher;
    private final ClusterMembership clusterMembership;
    private final Supplier<Store> store;
    private final Environment environment;
    private final StateHashCheck states;
    private final Runnable removalShutdown;

    /// Connects the listener to the other parts of the member.
    ///
    /// @param removalShutdown is run on the core thread once this member has been removed
    AppliedEntryListener(
            RaftLoop core,
            ClusterClock clusterClock,
            SteadyClock steadyClock,
            LeaseManager leases,
            StoreFlusher storeFlusher,
            ClusterMembership clusterMembership,
            Supplier<Store> store,
            Environment environment,
            StateHashCheck states,
            Runnable removalShutdown) {
        this.core = core;
        this.clusterClock = clusterClock;
        this.steadyClock = steadyClock;
        this.leases = leases;
        this.storeFlusher = storeFlusher;
        this.clusterMembership = clusterMembership;
        this.store = store;
        this.removalShutdown = removalShutdown;
        this.environment = environment;
        this.states = states;
    }

    @Override
    public void applied(long term, long index, int ownBatches, long bytes) {
        // Notify Raft first, because it must know that these entries are applied before the journal is compacted up
        // to them.
        core.notifyApplied(term, index, ownBatches);
        storeFlusher.applied(index, bytes);
    }

    @Override
    public void timeApplied(long term, long index, EntryTime time, ClusterTime ofData) {
        clusterClock.applied(new ClusterClock.LoggedTime(term, time));
        steadyClock.applied(index, ofData);
    }

    @Override
    public void leaseGranted(GrantedLease lease, long index) {
        environment.metrics().leasesGranted.increment();
        leases.granted(lease, index);
    }

    @Override
    public void expiryPostponed(long id) {
        leases.expiryPostponed(id);
    }

    @Override
    public void leaseRevoked(long id) {
        environment.metrics().leasesRevoked.increment();
        leases.revoked(id);
    }

    @Override
    public void idle() {
        storeFlusher.flushSoon();
    }

    @Override
    public void membershipChanged() {
        // Flush before other parts learn of the change, so that a new member's identity is still known after a
        // crash.
        storeFlusher.flushThen(
                () -> clusterMembership.membership(() -> store.get().membership()));
    }

    @Override
    public void roleChanged() {
        Store current = store.get();
        SiteState site = current.sites().own();
        LOG.log(
                site.role() == SiteRole.STANDBY ? System.Logger.Level.INFO : System.Logger.Level.WARNING,
                "event=site_role role={0} revision={1} primary={2}",
                site.role(),
                Long.toString(current.revision()),
                current.sites().isPrimary()
                        ? "this cluster"
                        : String.join(",", current.sites().primaryUrls()));
        // A promotion continues the old primary's time if that was ahead.
        clusterClock.applied(new ClusterClock.LoggedTime(
                current.applied().term(), EntryTime.of(current.applied().timeMillis())));
        leases.siteRoleChanged();
        membershipChanged();
    }

    @Override
    public void stateChecked(long index, long stateHash) {
        core.post(() -> states.checked(index, stateHash));
    }

    /// Starts the requested leadership transfer, unless the term has changed: an old request does
    /// not concern a later leader.
    @Override
    public void leaderMoved(long term, long target) {
        core.post(() -> {
            if (core.status().term() == term) {
                core.postInput(new RaftInput.TransferLeadership(new MemberId(target)));
            }
        });
    }

    @Override
    public void clockJumpAccepted(long term, long jumpMillisMax) {
        if (core.leadership().term() == term) {
            clusterClock.accept(jumpMillisMax);
        }
    }

    @Override
    public void alarmRaised(MemberAlarm memberAlarm) {
        if (clusterMembership.isSelf(memberAlarm.memberId()) && memberAlarm.kind() == MemberAlarm.Kind.QUOTA_FULL) {
            LOG.log(
                    System.Logger.Level.ERROR,
                    "event=quota_full feature=etcd note=\"puts are refused: delete keys and compact, or raise"
                            + " --quota-backend-bytes\"");
        }
        if (clusterMembership.isSelf(memberAlarm.memberId()) && memberAlarm.kind() == MemberAlarm.Kind.DIVERGED) {
            String reason = "the state of this member differs from that of the majority (event=state_differs in the"
                    + " leader's log), so it stops; restart it, and it is replaced by a new member. Its files then"
                    + " move to a quarantine directory. Keep them if another member has run on an old copy of its data,"
                    + " because they may have writes that the others lack";
            environment.fatalErrorHandler().halt(reason, new CorruptDataException(reason));
        }
    }

    @Override
    public void configurationApplied(long index, Configuration configuration) {
        storeFlusher.configuration(index, configuration);
        clusterMembership.membership(() -> store.get().membership());
        LOG.log(
                System.Logger.Level.INFO,
                "event=members voters={0} outgoing={1} learners={2}",
                names(configuration.voters()),
                names(configuration.outgoing()),
                names(configuration.learners()));
        clusterMembership.applied(configuration);
        if (clusterMembership.isRemoved()) {
            core.post(removalShutdown);
        }
    }

    private List<String> names(Set<MemberId> members) {
        return members.stream().map(clusterMembership::nameOf).sorted().toList();
    }
}
