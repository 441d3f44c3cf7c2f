package io.althing.node;

import io.althing.node.condition.MemberCondition;
import io.althing.node.metrics.NodeMetrics;
import io.althing.raft.RaftRole;
import io.althing.store.StoreView;
import io.althing.store.auth.Caller;
import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import io.althing.store.command.MembershipChange;
import io.althing.store.command.MemoryBudget;
import io.althing.store.command.RangePageQuery;
import io.althing.store.command.RangeQuery;
import io.althing.store.memory.HeapShare;
import io.althing.store.memory.MemoryPool;
import io.althing.store.module.ClusterTime;
import io.althing.store.module.EntryTime;
import io.althing.store.watch.WatchHub;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/// The interface through which protocols and features use a running member.
///
/// All methods are thread-safe and never block. Each callback is called exactly once, either during
/// the call or later on one of the member's threads. A callback must not block.
public interface Member {
    /// Replicates a command, and calls back once this member has applied it.
    ///
    /// If the outcome is [Outcome.Unavailable] and `isDefinite` is false, the command may still
    /// take effect. [WriteSource] explains which commands keep their order.
    void write(Command command, Consumer<Outcome<CommandResult>> reply);

    /// Replicates several commands in one log entry, so that either all are applied in this order,
    /// or none is. Use this for a client that pipelines requests whose order must survive any
    /// failure. Commands that are written separately can lose their order when the leader changes.
    ///
    /// There is one exception. If the commands take many steps, the later ones continue in later
    /// entries. Those that do not get their turn in time have the result `ENTRY_FULL`. No command
    /// is applied after such a command.
    ///
    /// @param commands at least one command, and at most 1 MiB in total
    /// @param reply receives one result for each command
    void write(List<Command> commands, Consumer<Outcome<List<CommandResult>>> reply);

    /// Returns a view of this member whose writes appear in the history under a protocol's name.
    default Member forProtocol(String protocol) {
        return this;
    }

    /// Replicates a command like [#write], but may delay it by a few milliseconds so that it can
    /// share a log entry with this member's next command. Use this if the client does not wait for
    /// the effect, for example when it joins a long queue. The command keeps its place among the
    /// commands of its [WriteSource].
    void writeDeferred(Command command, Consumer<Outcome<CommandResult>> reply);

    /// Reads a range linearizably: the result was current at some moment between this call and the
    /// callback.
    ///
    /// @param caller the authenticated caller; the read is refused if the caller lacks permission
    /// @param memoryBudget the memory for the result is reserved from it, on the thread that reads
    void read(Caller caller, RangeQuery query, MemoryBudget memoryBudget, Consumer<Outcome<CommandResult>> reply);

    default void read(Caller caller, RangeQuery query, Consumer<Outcome<CommandResult>> reply) {
        read(caller, query, MemoryBudget.UNBOUNDED, reply);
    }

    default void read(RangeQuery query, Consumer<Outcome<CommandResult>> reply) {
        read(Caller.ANONYMOUS, query, reply);
    }

    /// Reads a range from this member's own state, which may be stale. The read runs on another
    /// thread. After a restart, it waits until [#isCaughtUp()] is true.
    void readLocal(Caller caller, RangeQuery query, MemoryBudget memoryBudget, Consumer<Outcome<CommandResult>> reply);

    default void readLocal(RangeQuery query, Consumer<Outcome<CommandResult>> reply) {
        readLocal(Caller.ANONYMOUS, query, MemoryBudget.UNBOUNDED, reply);
    }

    /// Executes a read-only transaction, linearizably and without a log entry.
    void read(
            Caller caller,
            Command.Transaction transaction,
            MemoryBudget memoryBudget,
            Consumer<Outcome<CommandResult>> reply);

    /// Executes a read-only transaction on this member's own applied state, never on the caller's
    /// thread.
    void readLocal(
            Caller caller,
            Command.Transaction transaction,
            MemoryBudget memoryBudget,
            Consumer<Outcome<CommandResult>> reply);

    /// Reads one page of a range from this member's own state, on another thread. To make the read
    /// linearizable, call [#awaitLinearizable] first.
    void readLocal(
            Caller caller, RangePageQuery page, MemoryBudget memoryBudget, Consumer<Outcome<CommandResult>> reply);

    /// Calls back once everything that was committed before this call is applied here. Reads from
    /// [#store] are then linearizable.
    void awaitLinearizable(Consumer<Outcome<StoreView>> reply);

    /// Works like [#awaitLinearizable], for a client that reads data. It is refused if the cluster
    /// is not the primary, because the latest writes are then in another cluster.
    default void awaitCurrent(Consumer<Outcome<StoreView>> reply) {
        awaitLinearizable(outcome ->
                reply.accept(outcome instanceof Outcome.Answered<StoreView> && !isPrimary() ? notPrimary() : outcome));
    }

    /// Returns whether this member's cluster accepts writes: it is no standby, and has not retired.
    default boolean isPrimary() {
        return store().sites().isPrimary();
    }

    /// Returns the refusal for a request that only a primary serves.
    default <T> Outcome.Unavailable<T> notPrimary() {
        return new Outcome.Unavailable<>(
                Outcome.Reason.NOT_PRIMARY, true, store().sites().refusal());
    }

    /// Returns the streams between followers and the leader; empty for a member without peers. Open a
    /// stream only at feature level 2, because older members do not know them.
    default Optional<LeaderStreams> leaderStreams() {
        return Optional.empty();
    }

    /// Returns the means to follow, promote and serve standbys; empty for a member without a log.
    default Optional<StandbyControl> standbyControl() {
        return Optional.empty();
    }

    /// Returns whether this member has applied everything that was committed when it started. The
    /// first successful [#awaitLinearizable] proves this. Until then its state, including users and
    /// permissions, may be older than what it has shown to clients before the restart.
    boolean isCaughtUp();

    /// Makes all members skip a step of the log that blocks a majority of them. The caller must
    /// have checked the operator's permission, because this request does not go through the log.
    ///
    /// @param ignoresAbsent whether to continue although some members do not respond
    default void skip(ApplyStep step, boolean ignoresAbsent, Consumer<SkipResult> reply) {
        reply.accept(new SkipResult.Refused("this member has no log"));
    }

    /// Returns the notes that survive a crash; empty for a member without a data directory.
    default Optional<CrashNotes> crashNotes() {
        return Optional.empty();
    }

    /// Returns this member's own applied state, which may be stale but is always consistent.
    StoreView store();

    /// Returns the limits on the data of each feature that this member enforces.
    StorageQuota quota();

    default WatchHub watches() {
        return store().watches();
    }

    /// Renews a lease on the leader. The result is the TTL in seconds, or 0 if the lease is unknown
    /// or has expired.
    default void keepAlive(long leaseId, Consumer<Outcome<Long>> reply) {
        keepAlive(
                List.of(leaseId),
                outcome -> reply.accept(
                        switch (outcome) {
                            case Outcome.Answered<List<Long>>(var ttlSeconds) ->
                                new Outcome.Answered<>(ttlSeconds.getFirst());
                            case Outcome.Unavailable<List<Long>> failure -> failure.retyped();
                        }));
    }

    /// Renews several leases with one message to the leader.
    ///
    /// @param leaseIds at least one id, and at most a few thousand
    /// @param reply receives one result for each lease, as from [#keepAlive(long, Consumer)]
    void keepAlive(List<Long> leaseIds, Consumer<Outcome<List<Long>>> reply);

    /// Asks the leader how long a lease has left to live. The result is empty if the lease is
    /// unknown.
    void timeToLive(long leaseId, Consumer<Outcome<Optional<LeaseLife>>> reply);

    /// Returns the current members, sorted by id. The name and the client URLs are empty for a
    /// member that has not started yet.
    List<MemberView> members();

    /// Asks the leader which members are alive and caught up. Calls back within an election
    /// timeout.
    void health(Consumer<ClusterHealth> reply);

    /// Returns the time since this member last heard from a leader or, if it never has, since its
    /// start. Returns zero while it is the leader.
    Duration sinceLeaderContact();

    /// Changes the membership, and calls back once the change is in force on this member. A new
    /// member starts as a learner. It becomes a voter as soon as it has caught up, unless it was
    /// added as a permanent learner.
    ///
    /// If the change could cost the cluster its majority, it is refused with [Outcome.Unavailable]
    /// and the reason.
    void changeMembers(Caller caller, MembershipChange command, Consumer<Outcome<CommandResult>> reply);

    /// Starts to transfer leadership to another voter, if this member leads. [#status] shows
    /// whether it succeeded.
    void transferLeadership(long memberId);

    /// Returns the clock of the cluster's date (see
    /// [io.althing.store.module.Workspace#dateMillis]). It is exact on the leader, and an estimate
    /// on other members. For deadlines, use [#time].
    InstantSource clusterClock();

    /// Returns the current time as state machines would see it. Its steady time lags a little.
    default ClusterTime time() {
        return ClusterTime.of(EntryTime.of(clusterClock().millis()));
    }

    /// Writes a log entry only to record the steady time, unless a recent entry has done so. A
    /// restart of all members loses the time since the last entry, so call this about once a minute
    /// while a deadline is pending.
    default void recordTime() {}

    /// Returns how far the cluster time, which the leader writes into log entries, differs from the
    /// members' wall clocks.
    default ClockStatus clockStatus() {
        return new ClockStatus(clusterClock().millis(), 0, 0, 0);
    }

    /// Returns a clock that shows the time on which a majority of the members' clocks agree. Use it
    /// instead of this machine's clock for times that clients or other members compare, such as a
    /// token's expiry.
    default InstantSource majorityClock() {
        return () -> Instant.ofEpochMilli(clockStatus().majorityMillis());
    }

    /// Returns the time by which tokens expire: the steady time with the date of [#majorityClock].
    /// A cluster that is not the primary uses the date alone. Its steady time stops with the
    /// primary's log, so its tokens would stay valid forever.
    default ClusterTime tokenTime() {
        long dateMillis = majorityClock().millis();
        return isPrimary() ? time().withDate(dateMillis) : ClusterTime.of(EntryTime.of(dateMillis));
    }

    MemberStatus status();

    /// Whether this member does not vote: it is a learner, or has no configuration yet.
    boolean isLearner();

    NodeMetrics metrics();

    MemberCondition condition();

    /// Returns one of this member's memory pools.
    default MemoryPool memory(HeapShare share) {
        return condition().memory().get(share);
    }

    /// The number of writes received by this member that are not answered yet.
    int pendingWrites();

    /// Returns a positive random number, for the id of a lease or similar.
    long randomId();

    /// The time to live of a lease.
    ///
    /// @param grantedSeconds the full time to live
    /// @param remainingSeconds the time that is left, rounded down
    record LeaseLife(long id, long grantedSeconds, long remainingSeconds) {}

    record MemberView(long id, String name, List<String> peerUrls, List<String> clientUrls, boolean isLearner) {}

    /// The current state of one member, for status pages and response headers.
    ///
    /// @param role the member's role in Raft, such as leader or follower
    /// @param leaderId the id of the leader; 0 if no leader is known
    /// @param lastIndex the index of the last entry in the member's log, whether or not it is
    ///     committed
    record MemberStatus(
            long clusterId,
            long memberId,
            String name,
            RaftRole role,
            long leaderId,
            long term,
            long lastIndex,
            long commitIndex,
            long appliedIndex,
            long revision,
            long stateHash,
            boolean isLearner,
            long electionTimeoutMillis) {}
}
