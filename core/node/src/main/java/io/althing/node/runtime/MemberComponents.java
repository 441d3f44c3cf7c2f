package io.althing.node.runtime;

import io.althing.journal.Journal;
import io.althing.node.LeaderInfo;
import io.althing.node.Member;
import io.althing.node.MemberOptions;
import io.althing.node.MemberStartException;
import io.althing.node.Outcome;
import io.althing.node.environment.Environment;
import io.althing.node.environment.PeerMessage;
import io.althing.node.environment.SerialSchedulers;
import io.althing.node.lease.LeaseManager;
import io.althing.node.maintenance.ClockMonitor;
import io.althing.node.membership.ClusterMembership;
import io.althing.node.membership.MemberReplacements;
import io.althing.node.recovery.DataDirectory;
import io.althing.node.recovery.JournalEndFile;
import io.althing.node.recovery.PromiseCheck;
import io.althing.node.recovery.ReplayTrail;
import io.althing.node.recovery.SkippedCommands;
import io.althing.node.recovery.StartupRecovery;
import io.althing.node.request.ClusterClock;
import io.althing.node.request.EntryStamps;
import io.althing.node.request.PendingBatch;
import io.althing.node.request.ReadIndexQueue;
import io.althing.node.request.SteadyClock;
import io.althing.node.request.WriteQueue;
import io.althing.raft.Raft;
import io.althing.raft.RaftEffect;
import io.althing.raft.RaftEvent;
import io.althing.raft.RaftInput;
import io.althing.raft.RaftMessage;
import io.althing.raft.RecoveredState;
import io.althing.raft.log.LogEntry;
import io.althing.raft.membership.MemberId;
import io.althing.store.Store;
import io.althing.store.command.MembershipChange;
import java.util.List;

/// Creates the parts of a member, connects them, and starts and stops them in the right order.
final class MemberComponents {
    private final MemberOptions options;
    private final Environment environment;
    private final Journal journal;
    private final JournalWriter journalWriter;
    private final JournalEndFile journalEnd;
    private final Applier applier;
    private final ApplyMonitor applyMonitor;
    private final SnapshotManager snapshotManager;
    private final RemovalShutdown removalShutdown;
    private final ElectionLogger elections;
    private final ClockMonitor clockMonitor;
    private final EntryStamps stamps;
    private volatile Store store;

    final ClusterClock clusterClock;
    final SteadyClock steadyClock;
    final RaftLoop core;
    final SkippedCommands skipped;
    final LeaseManager leases;
    final PeerStreams streams;
    final ClusterMembership clusterMembership;
    final PeriodicTasks periodicTasks;
    final MemberReplacements memberReplacements;
    final LogRetention logRetention = new LogRetention();

    /// Creates and connects all parts, without starting them.
    ///
    /// @param member the member through which the parts send their own requests. It is not used
    ///     before [#start]
    MemberComponents(
            Member member,
            MemberOptions options,
            Environment environment,
            DataDirectory directory,
            Store store,
            Journal journal)
            throws MemberStartException {
        this.options = options;
        this.environment = environment;
        this.store = store;
        this.journal = journal;
        this.journalEnd = new JournalEndFile(environment.disk(), directory, journal);
        this.elections = new ElectionLogger(
                options.name(), this::nameOf, environment.monotonicClock(), environment.metrics().elections);
        long incarnation = environment.random().nextLong();
        this.skipped = SkippedCommands.open(
                environment.disk(),
                options.storage().directory(),
                store.applied().index());
        journal.readThrough(skipped::mark);
        this.applyMonitor = newApplyMonitor();
        RecoveredState recovered = StartupRecovery.recovered(journal, store, journalEnd.committedIndex());
        Raft raft = StartupRecovery.raft(options, environment, recovered, this::nameOf);
        this.clusterClock = StartupRecovery.clusterClock(options, environment, journal, store);
        clusterClock.voters(raft.status().configuration().voters());
        this.steadyClock =
                new SteadyClock(environment.monotonicClock(), store.applied().index(), store.time());
        this.stamps = new EntryStamps(clusterClock, steadyClock);
        this.clockMonitor = new ClockMonitor(
                clusterClock, raft, environment.peerNetwork(), environment.monotonicClock(), incarnation);
        WriteQueue writeQueue = newWriteQueue(incarnation);
        ReadIndexQueue readIndexQueue = new ReadIndexQueue(
                incarnation >>> 1, store.applied().index(), this::requestReadIndex, environment, this::store);
        this.core = new RaftLoop(
                raft,
                environment,
                new Effects(member, raft),
                writeQueue,
                readIndexQueue,
                payload -> stamps.stamp(payload, store().membership().featureLevel()),
                steadyClock::refused);
        this.streams = new PeerStreams(core::post, environment.peerNetwork()::send, incarnation);
        JournalSyncTimes syncs = new JournalSyncTimes();
        this.journalWriter = new JournalWriter(journal, environment, syncs, core::notifyPersisted);
        this.leases = new LeaseManager(
                environment,
                new LeaseDependencies(member, core, environment.peerNetwork()),
                this::store,
                options,
                incarnation);
        StoreFlusher storeFlusher = new StoreFlusher(
                environment, journal, journalWriter, this::store, core::postInput, logRetention, options);
        this.clusterMembership = newClusterMembership(directory);
        clusterMembership.restore(raft.status().configuration(), store);
        this.removalShutdown = new RemovalShutdown(
                environment,
                clusterMembership,
                options.consensus().electionTimeout().toNanos());
        this.periodicTasks = new PeriodicTasks(
                raft, newSkipHost(member), skipped, journalWriter, environment, options, directory, incarnation);
        this.applier = new Applier(
                store,
                journal,
                writeQueue,
                environment,
                syncs,
                applyMonitor,
                skipped,
                newAppliedEntryListener(storeFlusher));
        this.snapshotManager = newSnapshotManager(storeFlusher, incarnation);
        this.memberReplacements = new MemberReplacements(
                this::store,
                clusterMembership,
                periodicTasks.changes,
                environment.monotonicClock()::nanoTime,
                member::randomId);
    }

    private ApplyMonitor newApplyMonitor() throws MemberStartException {
        var trail = new ReplayTrail(environment.disk(), options.storage().directory(), journal.lastIndex());
        return new ApplyMonitor(environment, trail, options.requestTimeoutNanos());
    }

    private SkipHost newSkipHost(Member member) {
        return new SkipHost(member, core, clusterMembership, applyMonitor, () -> applier.resume());
    }

    private WriteQueue newWriteQueue(long incarnation) {
        return new WriteQueue(
                options.self().value(),
                incarnation,
                environment.monotonicClock(),
                options.requestTimeoutNanos(),
                environment.modules(),
                environment.metrics(),
                environment.condition().memory(),
                this::sendToLeader);
    }

    private ClusterMembership newClusterMembership(DataDirectory directory) {
        return new ClusterMembership(
                options,
                directory.bootstrap(),
                directory.identity().directory(),
                environment.peerNetwork(),
                environment.fatalErrorHandler()::rejectedByPeers);
    }

    private AppliedEntryListener newAppliedEntryListener(StoreFlusher storeFlusher) {
        return new AppliedEntryListener(
                core,
                clusterClock,
                steadyClock,
                leases,
                storeFlusher,
                clusterMembership,
                this::store,
                environment,
                periodicTasks.states,
                removalShutdown);
    }

    private SnapshotManager newSnapshotManager(StoreFlusher storeFlusher, long incarnation) {
        StoreReplacement replacement = new StoreReplacement(
                environment,
                this::store,
                other -> this.store = other,
                applier,
                clusterMembership,
                leases,
                storeFlusher,
                core);
        return new SnapshotManager(
                environment,
                journal,
                journalWriter,
                this::store,
                core::postInput,
                replacement,
                logRetention,
                options,
                this::nameOf,
                incarnation);
    }

    Store store() {
        return store;
    }

    void start(DataDirectory directory) {
        PeerEventHandler peerEventHandler = new PeerEventHandler(
                core,
                leases,
                snapshotManager,
                clusterMembership,
                memberReplacements,
                periodicTasks,
                clockMonitor,
                streams,
                environment,
                this::sendToLeader,
                this::stopAsRemoved);
        store.watches().whenOpened(periodicTasks.commitDemand::raise);
        environment.core().execute(() -> {
            periodicTasks.withPromises(PromiseCheck::start);
            environment.peerNetwork().start(directory.identity().directory(), peerEventHandler);
            core.wake();
        });
        journalEnd.follow(environment.journalEnd(), core::status);
        leases.start();
        snapshotManager.start();
        applier.startMaintenance();
    }

    void stopAsRemoved() {
        clusterMembership.markRemoved();
        core.post(removalShutdown);
    }

    /// Answers all waiting requests, flushes the store, and closes store and journal.
    void stop() {
        // Stop the core thread's work before the network, because that work may run on the network's thread.
        SerialSchedulers.runLast(environment.core(), () -> {
            core.stop();
            periodicTasks.stop();
        });
        environment.peerNetwork().close();
        SerialSchedulers.runLast(environment.leases(), leases::stop);
        SerialSchedulers.runAndWait(environment.background(), snapshotManager::stop);
        SerialSchedulers.runLast(environment.apply(), () -> {
            store.flush();
            store.close();
        });
        // Wait for background tasks that still read or compact the journal.
        SerialSchedulers.runAndWait(environment.background(), () -> {});
        SerialSchedulers.runAndWait(journalWriter::runAfterSync, journal::close);
        SerialSchedulers.runLast(environment.journal(), () -> {});
        SerialSchedulers.runLast(environment.journalEnd(), () -> {
            journalEnd.close(core.status());
            periodicTasks.withPromises(PromiseCheck::close);
        });
        // Let the background thread close the file that it was preparing for the next journal segment.
        SerialSchedulers.runLast(environment.background(), () -> {});
    }

    /// Closes the network and answers all waiting requests. Waits for no thread that uses the disk.
    void disconnect() {
        environment.core().close();
        environment.peerNetwork().close();
        // The core thread may have failed, and it has ended with the network. So this thread stops its work.
        core.stop();
        periodicTasks.stop();
        environment.leases().execute(leases::stop);
    }

    private String nameOf(MemberId id) {
        return clusterMembership.nameOf(id);
    }

    private void requestReadIndex(long readId) {
        core.step(new RaftInput.Read(readId));
    }

    private void sendToLeader(PendingBatch batch) {
        core.sendToLeader(batch);
    }

    /// Passes the effects of consensus to the parts that execute them.
    private final class Effects implements RaftLoop.EffectHandler {
        private final Member member;
        private final Raft raft;

        Effects(Member member, Raft raft) {
            this.member = member;
            this.raft = raft;
        }

        @Override
        public void persist(List<RaftEffect.Persist> batch) {
            journalWriter.put(batch);
        }

        @Override
        public void apply(List<LogEntry> entries) {
            periodicTasks.skips.committed(entries);
            applier.put(entries);
        }

        @Override
        public void send(MemberId to, PeerMessage message) {
            if (message instanceof PeerMessage.Consensus(RaftMessage.VoteRequest _)) {
                // Ask for the voter's clock before its vote. The clock report then arrives first, so a new leader
                // knows the clocks of a majority.
                clockMonitor.ask(to);
            }
            environment.peerNetwork().send(to, message);
        }

        @Override
        public void fetch(RaftEffect.FetchEntries fetch) {
            environment.background().execute(() -> {
                List<LogEntry> entries = StartupRecovery.fetch(journal, fetch.fromIndex(), fetch.maxBytes());
                core.postInput(new RaftInput.EntriesFetched(fetch.peer(), fetch.fromIndex(), entries));
            });
        }

        @Override
        public void sendSnapshot(RaftEffect.SendSnapshot send) {
            snapshotManager.send(send);
        }

        @Override
        public void installSnapshot(RaftEffect.InstallSnapshot install) {
            snapshotManager.install(install.point());
        }

        @Override
        public void roleChanged(LeaderInfo leaderInfo) {
            if (leaderInfo.isSelf()) {
                stamps.leads(leaderInfo.term(), raft.lastCommand());
            } else {
                stamps.follows();
                if (leaderInfo.leader() instanceof MemberId leader) {
                    clockMonitor.ask(leader);
                }
            }
            streams.leaderIs(leaderInfo.isSelf() ? null : leaderInfo.leader());
            clusterMembership.roleChanged(leaderInfo);
            if (!leaderInfo.isSelf()) {
                leases.demoted();
            }
        }

        @Override
        public void termApplied(long term) {
            LeaderInfo leaderInfo = core.leadership();
            if (leaderInfo.isSelf() && leaderInfo.term() == term) {
                leases.promoted(term);
            }
            MembershipChange.Publish publication =
                    clusterMembership.pendingPublication(environment.modules().numbers());
            if (publication != null) {
                member.write(publication, outcome -> {
                    if (outcome instanceof Outcome.Unavailable<?>) {
                        periodicTasks.gate.publicationFailed();
                    }
                });
            }
        }

        @Override
        public void configurationChanged(RaftEffect.ConfigurationChanged changed) {
            clusterMembership.configuration(changed.configuration());
            clusterClock.voters(changed.configuration().voters());
        }

        @Override
        public void report(RaftEvent raftEvent) {
            elections.log(raftEvent);
            if (raftEvent instanceof RaftEvent.Rejoined(var barrier)) {
                periodicTasks.withPromises(check -> check.rejoined(barrier));
            } else if (raftEvent instanceof RaftEvent.HistoryDiffers) {
                periodicTasks.withPromises(PromiseCheck::recordStop);
            }
        }

        @Override
        public void tick(long nowNanos) {
            periodicTasks.tick(nowNanos);
            applyMonitor.tick(nowNanos);
            clockMonitor.tick(nowNanos);
            streams.tick(nowNanos);
        }
    }
}
