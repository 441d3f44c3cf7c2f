package io.althing.node.runtime;

import io.althing.node.LeaderInfo;
import io.althing.node.commit.CommitNotices;
import io.althing.node.environment.BatchingQueue;
import io.althing.node.environment.Cancellable;
import io.althing.node.environment.Environment;
import io.althing.node.environment.PeerMessage;
import io.althing.node.metrics.HeartbeatRoundTrips;
import io.althing.node.recovery.DivergedHistory;
import io.althing.node.request.BulkAdmission;
import io.althing.node.request.PendingBatch;
import io.althing.node.request.ReadIndexQueue;
import io.althing.node.request.ReceivedBatches;
import io.althing.node.request.WriteQueue;
import io.althing.node.standby.UnsyncedEntries;
import io.althing.raft.Raft;
import io.althing.raft.RaftEffect;
import io.althing.raft.RaftEvent;
import io.althing.raft.RaftInput;
import io.althing.raft.log.LogEntry;
import io.althing.raft.membership.MemberId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// The event loop of the core thread. It passes all events of a member to Raft, and executes the
/// resulting effects. Used on the core thread only, unless noted.
///
/// Journal writes and committed entries are passed on only after all queued inputs have been
/// handled, so that many writes share one journal batch and one fsync.
final class RaftLoop {
    /// How often request deadlines and periodic tasks are checked.
    private static final long TICK_NANOS = 100_000_000L;

    /// Receives the effects that other parts of the member execute.
    interface EffectHandler {
        void persist(List<RaftEffect.Persist> batch);

        void apply(List<LogEntry> entries);

        void send(MemberId to, PeerMessage message);

        void fetch(RaftEffect.FetchEntries fetch);

        void sendSnapshot(RaftEffect.SendSnapshot send);

        void installSnapshot(RaftEffect.InstallSnapshot install);

        void roleChanged(LeaderInfo leaderInfo);

        /// Called when the first entry of this term has been applied.
        void termApplied(long term);

        void configurationChanged(RaftEffect.ConfigurationChanged changed);

        void report(RaftEvent raftEvent);

        /// Called ten times per second.
        void tick(long nowNanos);
    }

    private final Raft raft;
    private final UnaryOperator<byte[]> timestamp;
    private final Runnable onStampRefused;
    private final Environment environment;
    private final EffectHandler effectHandler;
    private final BatchingQueue<Runnable> batchingQueue;

    @SuppressWarnings("UnnecessaryLambda") // One named instance stands for no action.
    private final Runnable nothing = () -> {};

    private final List<RaftEffect.Persist> persists = new ArrayList<>();
    private final List<LogEntry> commits = new ArrayList<>();
    private @Nullable Cancellable timer;
    private long timerAtNanos;
    private long nextExpiryNanos;
    private long appliedTerm;

    /// The highest term for which [#notifyApplied] has woken the core thread. Used on the apply
    /// thread only.
    private long notifiedTerm;

    private boolean isStopped;
    private @Nullable MemberId lastLeader;

    final WriteQueue writeQueue;
    final ReadIndexQueue readIndexQueue;
    final ReceivedBatches receivedBatches;
    final BulkAdmission bulkAdmission;
    final HeartbeatRoundTrips heartbeats;
    final CommitNotices commitNotices;
    final UnsyncedEntries unsynced = new UnsyncedEntries();

    /// Written on the core thread, read on any.
    private volatile LeaderInfo leaderInfo = LeaderInfo.UNKNOWN;

    private volatile Raft.RaftStatus status;

    /// Whether the journal thread must wake the core thread after its next sync.
    private volatile boolean awaitsJournal = true;

    private final AtomicBoolean isDeferTimerSet = new AtomicBoolean();

    /// Creates the loop.
    ///
    /// @param timestamp writes the cluster time into a batch that this member appends as the leader
    /// @param onStampRefused is called at once if Raft refuses the batch that was stamped last
    RaftLoop(
            Raft raft,
            Environment environment,
            EffectHandler effectHandler,
            WriteQueue writeQueue,
            ReadIndexQueue readIndexQueue,
            UnaryOperator<byte[]> timestamp,
            Runnable onStampRefused) {
        this.raft = raft;
        this.timestamp = timestamp;
        this.onStampRefused = onStampRefused;
        this.environment = environment;
        this.effectHandler = effectHandler;
        this.writeQueue = writeQueue;
        this.readIndexQueue = readIndexQueue;
        this.receivedBatches = new ReceivedBatches(environment.peerNetwork(), this::propose);
        this.bulkAdmission = new BulkAdmission(
                () -> raft.status().last().index(), environment.condition().memory());
        this.heartbeats = new HeartbeatRoundTrips(environment.metrics());
        this.commitNotices = new CommitNotices(
                environment.core(),
                environment.monotonicClock(),
                (to, message) -> effectHandler.send(to, new PeerMessage.Consensus(message)));
        this.status = raft.status();
        unsynced.advance(commits, status);
        this.nextExpiryNanos = environment.monotonicClock().nanoTime();
        this.batchingQueue =
                new BatchingQueue<>("core", environment.core(), environment, Runnable::run, this::endOfBatch);
    }

    /// Runs a task on the core thread. Thread-safe.
    void post(Runnable task) {
        batchingQueue.put(task);
    }

    /// Passes an input to Raft on the core thread. Thread-safe.
    void postInput(RaftInput raftInput) {
        batchingQueue.put(() -> step(raftInput));
    }

    /// Reports that Raft's writes up to `sequence` are durable. The core thread is woken only if
    /// Raft waits for that, and otherwise finds the report before its next input. Thread-safe.
    void notifyPersisted(long sequence) {
        // Queue the item before the check. If the flag is set only later, the end of that batch finds the item.
        batchingQueue.putWithoutWaking(() -> step(new RaftInput.Persisted(sequence)));
        if (awaitsJournal) {
            batchingQueue.wake();
        }
    }

    /// Handles a follower's permission to hold back the notices of commits, or its withdrawal.
    void onCommitDelay(MemberId from, boolean isAllowed) {
        if (isAllowed && leaderInfo.isSelf()) {
            commitNotices.allow(from, raft.status().commitIndex());
        } else {
            commitNotices.withdraw(from);
        }
    }

    /// Wakes the core thread to handle submitted requests. Thread-safe.
    void wake() {
        batchingQueue.put(nothing);
    }

    /// Wakes the core thread once the time is over that non-urgent commands may wait for others.
    /// Thread-safe.
    void wakeForDeferred() {
        if (!isDeferTimerSet.get() && isDeferTimerSet.compareAndSet(false, true)) {
            environment.core().schedule(WriteQueue.DEFER_NANOS, () -> {
                isDeferTimerSet.set(false);
                wake();
            });
        }
    }

    LeaderInfo leadership() {
        return leaderInfo;
    }

    /// Proposes a batch of this member, or forwards it to the leader. Does nothing without a leader.
    void sendToLeader(PendingBatch batch) {
        String bulkUser = batch.bulkUser();
        if (leaderInfo.isSelf()) {
            var proposal = new RaftInput.Proposal(batch.id, batch.addressedTerm, batch.payload);
            if (bulkUser == null) {
                propose(proposal);
            } else {
                bulkAdmission.add(bulkUser.hashCode(), batch.payload, () -> propose(proposal));
            }
        } else if (leaderInfo.leader() != null) {
            var forward = new PeerMessage.Forward(batch.addressedTerm, batch.id, batch.payload);
            PeerMessage message =
                    bulkUser != null ? new PeerMessage.ForwardBulk(bulkUser.hashCode(), forward) : forward;
            environment.peerNetwork().send(leaderInfo.leader(), message);
        }
    }

    Raft.RaftStatus status() {
        return status;
    }

    void step(RaftInput raftInput) {
        if (isStopped) {
            return;
        }
        List<RaftEffect> effects = raft.step(environment.monotonicClock().nanoTime(), raftInput);
        if (raftInput instanceof RaftInput.Propose
                && !effects.isEmpty()
                && effects.getFirst() instanceof RaftEffect.Refused) {
            onStampRefused.run();
        }
        for (RaftEffect raftEffect : effects) {
            execute(raftEffect);
        }
    }

    /// Writes the cluster time into a batch, and proposes the batch to Raft.
    void propose(RaftInput.Proposal proposal) {
        byte[] payload = timestamp.apply(proposal.payload());
        step(new RaftInput.Propose(List.of(new RaftInput.Proposal(proposal.id(), proposal.onlyInTerm(), payload))));
    }

    private void execute(RaftEffect raftEffect) {
        switch (raftEffect) {
            case RaftEffect.Persist persist -> persists.add(persist);
            case RaftEffect.Send send -> {
                heartbeats.sent(
                        send.to(),
                        send.raftMessage(),
                        environment.monotonicClock().nanoTime());
                commitNotices.send(send.to(), send.raftMessage());
            }
            case RaftEffect.Commit commit -> {
                commits.addAll(commit.entries());
                commitNotices.committed(commit.entries());
            }
            case RaftEffect.Accepted accepted -> accepted(accepted.proposalId());
            case RaftEffect.Refused refused -> refused(refused.proposalId());
            case RaftEffect.ReadReady ready ->
                readIndexQueue.answered(
                        ready.readId(),
                        ready.index(),
                        environment.monotonicClock().nanoTime());
            case RaftEffect.ReadRefused refused -> readIndexQueue.refused(refused.readId());
            case RaftEffect.FetchEntries fetch -> effectHandler.fetch(fetch);
            case RaftEffect.SendSnapshot send -> effectHandler.sendSnapshot(send);
            case RaftEffect.InstallSnapshot install -> effectHandler.installSnapshot(install);
            case RaftEffect.RoleChanged changed -> roleChanged(changed);
            case RaftEffect.ConfigurationChanged changed -> effectHandler.configurationChanged(changed);
            case RaftEffect.Report(var raftEvent) -> report(raftEvent);
        }
    }

    private void report(RaftEvent raftEvent) {
        effectHandler.report(raftEvent);
        if (raftEvent instanceof RaftEvent.HistoryDiffers) {
            environment.fatalErrorHandler().rejectedByPeers(DivergedHistory.CERTAIN);
        }
    }

    private void accepted(long proposalId) {
        if (proposalId < 0) {
            receivedBatches.accepted(proposalId);
        }
    }

    private void refused(long proposalId) {
        if (proposalId < 0) {
            receivedBatches.refused(proposalId);
        } else {
            writeQueue.refused(proposalId);
        }
    }

    private void roleChanged(RaftEffect.RoleChanged changed) {
        if (changed.leader() != null && !changed.leader().equals(lastLeader)) {
            lastLeader = changed.leader();
            environment.metrics().leaderChanges.increment();
        }
        leaderInfo = new LeaderInfo(changed.role(), changed.term(), changed.leader());
        if (leaderInfo.isSelf()) {
            receivedBatches.leads(leaderInfo.term());
        }
        bulkAdmission.clear();
        commitNotices.withdrawAll();
        writeQueue.unblock();
        effectHandler.roleChanged(leaderInfo);
    }

    /// Tells the core thread that everything up to `index` is applied. That thread is woken only
    /// for a new term or if requests are waiting, because waking it for every entry would cost more
    /// than the work itself. Called on the apply thread.
    void notifyApplied(long term, long index, int ownBatches) {
        // Queue the item before the check, so that a request that arrives after the check still finds it.
        batchingQueue.putWithoutWaking(() -> applied(term, index, ownBatches));
        if (term > notifiedTerm
                || writeQueue.pendingCount() > 0
                || writeQueue.isBusy()
                || bulkAdmission.isHolding()
                || readIndexQueue.isAwaited()) {
            notifiedTerm = term;
            batchingQueue.wake();
        }
    }

    void applied(long term, long index, int ownBatches) {
        boolean isNewTerm = term > appliedTerm;
        if (isNewTerm) {
            appliedTerm = term;
            // Do this first, because the reads that are released below may depend on the state that a new leader
            // sets up here.
            effectHandler.termApplied(term);
        }
        step(new RaftInput.Applied(index));
        readIndexQueue.applied(index);
        writeQueue.finished(ownBatches);
        bulkAdmission.applied(index);
        if (isNewTerm) {
            writeQueue.termApplied(term);
        }
    }

    private void endOfBatch() {
        if (isStopped) {
            return;
        }
        long nowNanos = environment.monotonicClock().nanoTime();
        if (raft.nextDeadlineNanos() - nowNanos <= 0) {
            step(new RaftInput.Tick());
        }
        if (nextExpiryNanos - nowNanos <= 0) {
            nextExpiryNanos = nowNanos + TICK_NANOS;
            writeQueue.expire(nowNanos);
            readIndexQueue.expire(nowNanos);
            commitNotices.expire(nowNanos);
            effectHandler.tick(nowNanos);
            environment.metrics().lags(lags());
        }
        if (leaderInfo.leader() != null) {
            writeQueue.dispatch(leaderInfo.term(), nowNanos);
            readIndexQueue.dispatch(nowNanos);
        }
        // Propose bulk writes (messages and large values) last, so that the other batches come before them in the
        // log.
        bulkAdmission.admit(writeQueue.isShared(nowNanos));
        if (writeQueue.hasOnlyDeferred()) {
            wakeForDeferred();
        }
        awaitsJournal = raft.awaitsOwnWrites();
        if (!persists.isEmpty()) {
            effectHandler.persist(List.copyOf(persists));
            persists.clear();
        }
        Raft.RaftStatus next = raft.status();
        unsynced.advance(commits, next);
        if (!commits.isEmpty()) {
            effectHandler.apply(List.copyOf(commits));
            commits.clear();
        }
        status = next;
        setTimer(nowNanos);
    }

    /// How many entries each peer is behind; empty unless this member leads.
    private Map<MemberId, Long> lags() {
        Map<MemberId, Long> lags = new TreeMap<>();
        long lastIndex = raft.status().last().index();
        raft.progress().forEach((peer, progress) -> lags.put(peer, lastIndex - progress.matchIndex()));
        return lags;
    }

    private void setTimer(long nowNanos) {
        long raftDeadlineNanos = raft.nextDeadlineNanos();
        long atNanos = raftDeadlineNanos - nextExpiryNanos < 0 ? raftDeadlineNanos : nextExpiryNanos;
        if (timer != null && timerAtNanos - atNanos <= 0) {
            return;
        }
        if (timer != null) {
            timer.cancel();
        }
        timerAtNanos = atNanos;
        timer = environment.core().schedule(Math.max(0, atNanos - nowNanos), this::onTimer);
    }

    private void onTimer() {
        timer = null;
        wake();
    }

    /// Stops the loop permanently: fails all waiting requests, and ignores all further input.
    void stop() {
        isStopped = true;
        if (timer != null) {
            timer.cancel();
            timer = null;
        }
        commitNotices.withdrawAll();
        writeQueue.stop();
        readIndexQueue.stop();
    }
}
