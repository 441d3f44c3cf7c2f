package io.althing.node.runtime;

import io.althing.journal.Journal;
import io.althing.node.ApplyStep;
import io.althing.node.ClockStatus;
import io.althing.node.ClusterHealth;
import io.althing.node.CommittedLog;
import io.althing.node.CrashNotes;
import io.althing.node.DiskBudget;
import io.althing.node.LeaderStreams;
import io.althing.node.Member;
import io.althing.node.MemberOptions;
import io.althing.node.MemberStartException;
import io.althing.node.Outcome;
import io.althing.node.SkipResult;
import io.althing.node.StandbyControl;
import io.althing.node.StorageQuota;
import io.althing.node.condition.MemberCondition;
import io.althing.node.environment.Environment;
import io.althing.node.membership.MemberReplacements;
import io.althing.node.metrics.NodeMetrics;
import io.althing.node.recovery.DataDirectory;
import io.althing.node.request.ReadService;
import io.althing.node.request.WriteChecks;
import io.althing.node.standby.MemberStandby;
import io.althing.raft.membership.MemberId;
import io.althing.store.Store;
import io.althing.store.StoreView;
import io.althing.store.auth.Caller;
import io.althing.store.command.Command;
import io.althing.store.command.CommandCodec;
import io.althing.store.command.CommandResult;
import io.althing.store.command.MembershipChange;
import io.althing.store.command.MemoryBudget;
import io.althing.store.command.RangePageQuery;
import io.althing.store.command.RangeQuery;
import io.althing.store.data.Bytes;
import io.althing.store.module.ClusterTime;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A running member: handles the requests of protocols and operators. [MemberStartup] starts it.
public final class RunningMember implements Member, AutoCloseable {
    private final MemberOptions options;
    private final Environment environment;
    private final DataDirectory directory;
    private final Journal journal;
    private final MemberComponents components;
    private final RaftLoop core;
    private final ReadService reads;
    private final WriteChecks writes;
    private final MemberStandby standby;
    private final PendingReplies pending;
    private final Bytes protocolMark;

    RunningMember(MemberOptions options, Environment environment, DataDirectory directory, Store store, Journal journal)
            throws MemberStartException {
        this.options = options;
        this.environment = environment;
        this.directory = directory;
        this.journal = journal;
        this.protocolMark = Bytes.EMPTY;
        this.components = new MemberComponents(this, options, environment, directory, store, journal);
        this.core = components.core;
        this.pending = new PendingReplies(components);
        this.reads = new ReadService(components::store, environment, this::awaitLinearizable, this::isCaughtUp);
        this.writes = new WriteChecks(this, options.self().value(), environment.modules(), this::submit);
        this.standby = new MemberStandby(this, committedLog(), environment);
        core.readIndexQueue.holdUnless(standby::hasData);
        environment.condition().memory().chargeUsersTo(user -> store().auth().payerOf(user));
    }

    private RunningMember(RunningMember shared, String protocol) {
        this.options = shared.options;
        this.environment = shared.environment;
        this.directory = shared.directory;
        this.journal = shared.journal;
        this.components = shared.components;
        this.core = shared.core;
        this.reads = shared.reads;
        this.writes = shared.writes;
        this.standby = shared.standby;
        this.pending = shared.pending;
        this.protocolMark = CommandCodec.protocolMark(protocol);
    }

    @Override
    public Member forProtocol(String protocol) {
        return new RunningMember(this, protocol);
    }

    void begin() throws MemberStartException {
        if (components.clusterMembership.isRemoved()) {
            throw new MemberStartException(components.clusterMembership.removalMessage());
        }
        environment.condition().disk().whyNoSpaceForCopy = bytes -> DiskBudget.whyNoSpaceForCopy(
                environment.disk(), options.storage().directory(), bytes);
        components.start(directory);
        environment.metrics().logEnd = () -> core.status().last();
    }

    MemberReplacements memberReplacements() {
        return components.memberReplacements;
    }

    @Override
    public StorageQuota quota() {
        return options.storage().quota();
    }

    @Override
    public void write(Command command, Consumer<Outcome<CommandResult>> reply) {
        writes.write(command, protocolMark, false, reply);
    }

    @Override
    public void write(List<Command> commands, Consumer<Outcome<List<CommandResult>>> reply) {
        writes.write(commands, protocolMark, reply);
    }

    @Override
    public void writeDeferred(Command command, Consumer<Outcome<CommandResult>> reply) {
        writes.write(command, protocolMark, true, reply);
    }

    private void submit(
            List<Command> commands, Bytes mark, boolean isDeferred, List<Consumer<Outcome<CommandResult>>> replies) {
        if (core.writeQueue.submit(commands, mark, isDeferred, deadlineNanos(), options.commandMaxBytes(), replies)) {
            core.wake();
        } else {
            core.wakeForDeferred();
        }
    }

    @Override
    public void read(
            Caller caller, RangeQuery query, MemoryBudget memoryBudget, Consumer<Outcome<CommandResult>> reply) {
        reads.current(this::awaitCurrent, store -> store.range(caller, query, memoryBudget), reply);
    }

    @Override
    public void readLocal(
            Caller caller, RangeQuery query, MemoryBudget memoryBudget, Consumer<Outcome<CommandResult>> reply) {
        components.periodicTasks.commitDemand.raise();
        reads.local(caller, query, store -> store.range(caller, query, memoryBudget), reply);
    }

    @Override
    public void read(
            Caller caller,
            Command.Transaction transaction,
            MemoryBudget memoryBudget,
            Consumer<Outcome<CommandResult>> reply) {
        reads.current(this::awaitCurrent, store -> store.read(caller, transaction, memoryBudget), reply);
    }

    @Override
    public void readLocal(
            Caller caller,
            Command.Transaction transaction,
            MemoryBudget memoryBudget,
            Consumer<Outcome<CommandResult>> reply) {
        components.periodicTasks.commitDemand.raise();
        reads.local(caller, transaction, store -> store.read(caller, transaction, memoryBudget), reply);
    }

    @Override
    public void readLocal(
            Caller caller, RangePageQuery page, MemoryBudget memoryBudget, Consumer<Outcome<CommandResult>> reply) {
        components.periodicTasks.commitDemand.raise();
        reads.local(caller, RangeQuery.of(page.range()), store -> store.rangePage(caller, page, memoryBudget), reply);
    }

    @Override
    public void awaitLinearizable(Consumer<Outcome<StoreView>> reply) {
        if (writes.isStopped()) {
            reply.accept(new Outcome.Unavailable<>(Outcome.Reason.STOPPED, true));
            return;
        }
        components.periodicTasks.commitDemand.raise();
        core.readIndexQueue.submit(deadlineNanos(), reply);
        core.wake();
    }

    @Override
    public boolean isCaughtUp() {
        return core.readIndexQueue.isCaughtUp();
    }

    private long deadlineNanos() {
        return environment.monotonicClock().nanoTime() + options.requestTimeoutNanos();
    }

    @Override
    public Store store() {
        return components.store();
    }

    @Override
    public void keepAlive(List<Long> leaseIds, Consumer<Outcome<List<Long>>> reply) {
        if (isPrimary()) {
            pending.start(reply, once -> components.leases.keepAlive(leaseIds, once));
        } else {
            reply.accept(notPrimary());
        }
    }

    @Override
    public void timeToLive(long leaseId, Consumer<Outcome<Optional<LeaseLife>>> reply) {
        if (isPrimary()) {
            pending.start(reply, once -> components.leases.timeToLive(leaseId, once));
        } else {
            reply.accept(notPrimary());
        }
    }

    @Override
    public boolean isPrimary() {
        return standby.isPrimary();
    }

    @Override
    public Optional<StandbyControl> standbyControl() {
        return Optional.of(standby);
    }

    @Override
    public Optional<LeaderStreams> leaderStreams() {
        return Optional.of(components.streams);
    }

    public MemberStandby standby() {
        return standby;
    }

    @Override
    public List<MemberView> members() {
        return components.clusterMembership.members();
    }

    @Override
    public void health(Consumer<ClusterHealth> reply) {
        pending.health(reply);
    }

    @Override
    public Duration sinceLeaderContact() {
        return core.leadership().isSelf() ? Duration.ZERO : components.periodicTasks.health.sinceLeaderContact();
    }

    /// The caller is null if this member itself requests the change.
    @Override
    public void changeMembers(
            @Nullable Caller caller, MembershipChange command, Consumer<Outcome<CommandResult>> reply) {
        long nowNanos = environment.monotonicClock().nanoTime();
        pending.start(reply, once -> components.periodicTasks.changes.request(caller, command, nowNanos, once));
    }

    @Override
    public boolean isLearner() {
        return !core.status().configuration().isVoter(options.self());
    }

    @Override
    public InstantSource clusterClock() {
        return components.clusterClock;
    }

    @Override
    public ClusterTime time() {
        return components.steadyClock.now(components.clusterClock.dates());
    }

    @Override
    public void recordTime() {
        if (components.steadyClock.needsEntry()) {
            write(new Command.CheckState(), outcome -> {});
        }
    }

    @Override
    public ClockStatus clockStatus() {
        return components.clusterClock.status();
    }

    @Override
    public MemberStatus status() {
        return MemberStatusFactory.of(options, core.status(), core.leadership().leaderId(), store().applied());
    }

    @Override
    public void transferLeadership(long memberId) {
        control().transferLeadership(new MemberId(memberId));
    }

    /// Administrative requests to consensus.
    public RaftControl control() {
        return new RaftControl(core);
    }

    /// The committed log, for backups.
    public CommittedLog committedLog() {
        return new JournalCommittedLog(options.clusterId(), environment, journal, components, this);
    }

    @Override
    public void skip(ApplyStep step, boolean ignoresAbsent, Consumer<SkipResult> reply) {
        pending.skip(step, ignoresAbsent, reply);
    }

    @Override
    public Optional<CrashNotes> crashNotes() {
        return Optional.of(new CrashNotes(environment.disk(), options.storage().directory()));
    }

    @Override
    public MemberCondition condition() {
        return environment.condition();
    }

    @Override
    public NodeMetrics metrics() {
        return environment.metrics();
    }

    @Override
    public int pendingWrites() {
        return core.writeQueue.pendingCount();
    }

    @Override
    public long randomId() {
        synchronized (environment.random()) {
            long id = environment.random().nextLong() & Long.MAX_VALUE;
            return id == 0 ? 1 : id;
        }
    }

    /// Transfers leadership, if this member has it, before it stops. Runs `done` once another
    /// member leads, or if the transfer fails. This member serves requests meanwhile.
    public void transferLeadershipBeforeStop(Runnable done) {
        core.post(() -> components.periodicTasks.transferLeadership(
                environment.monotonicClock().nanoTime(), done));
    }

    /// Stops the process soon, because another member reports that this one has been removed.
    public void stopAsRemoved() {
        components.stopAsRemoved();
    }

    /// Stops the member: answers waiting requests, flushes the store, and closes store and journal.
    @Override
    public void close() {
        reads.stop();
        pending.stop();
        components.stop();
        DataDirectory.release(directory.lock());
    }

    /// Stops taking part in the cluster, without any use of the disk. Use this method instead of
    /// [#close] after a failure. The owner of the environment must then close threads and files.
    public void disconnect() {
        writes.stop();
        reads.stop();
        components.disconnect();
        pending.stop();
    }

    /// Simulates a crash for tests: releases the data directory without flushing anything, so that
    /// another member can be started in it.
    void crash() {
        DataDirectory.release(directory.lock());
    }
}
