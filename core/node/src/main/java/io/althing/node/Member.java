package io.althing.node;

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
import io.althing.store.watch.WatchHub;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/// A running member, as protocols use it. All methods may be called from any thread and never
/// block. Each callback is called exactly once, either during the call or later on one of the
/// member's threads, and must not block either.
public interface Member {
    /// Replicates a command and calls back once this member has applied it.
    ///
    /// After [Outcome.Unavailable] with `isDefinite` unset the command may still take effect.
    /// [WriteSource] says which commands keep their order.
    void write(Command command, Consumer<Outcome<CommandResult>> reply);

    /// Replicates commands in one log entry: all of them are applied, in this order, or none. For
    /// clients that send a request before they have the last response, and whose requests must keep
    /// their order whatever fails: commands that are written one by one may not, when the leader
    /// changes.
    ///
    /// @param commands at least one, together not more than 1 MiB
    /// @param reply receives a result for each command
    void write(List<Command> commands, Consumer<Outcome<List<CommandResult>>> reply);

    /// Like [#write], for a command whose effect is not awaited, such as joining a long queue. It
    /// shares the log entry of the next command from this member, or is written by itself a few
    /// milliseconds later. It keeps its place among the commands of its [WriteSource].
    void writeDeferred(Command command, Consumer<Outcome<CommandResult>> reply);

    /// Reads linearizably: the result was current at some moment after this call.
    ///
    /// @param caller the authenticated caller; a read that it has no permission for is refused
    /// @param memoryBudget asked, on the thread that reads, for the memory that the result needs
    void read(Caller caller, RangeQuery query, MemoryBudget memoryBudget, Consumer<Outcome<CommandResult>> reply);

    default void read(Caller caller, RangeQuery query, Consumer<Outcome<CommandResult>> reply) {
        read(caller, query, MemoryBudget.UNBOUNDED, reply);
    }

    default void read(RangeQuery query, Consumer<Outcome<CommandResult>> reply) {
        read(Caller.ANONYMOUS, query, reply);
    }

    /// Reads this member's own applied state, like [#store], but never on the caller's thread.
    /// Waits until the member [#isCaughtUp()].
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

    /// Reads the next page of a range from this member's own applied state, never on the caller's
    /// thread; see [#awaitLinearizable].
    void readLocal(
            Caller caller, RangePageQuery page, MemoryBudget memoryBudget, Consumer<Outcome<CommandResult>> reply);

    /// Calls back once everything that was committed before this call is applied here. Reads from
    /// [#store] are then linearizable.
    void awaitLinearizable(Consumer<Outcome<StoreView>> reply);

    /// Whether this member has applied everything that was committed when it started, which the
    /// first successful [#awaitLinearizable] proves. Before that its state, including users and
    /// permissions, may be older than what clients have already seen from it.
    boolean isCaughtUp();

    /// This member's own applied state: possibly stale, always consistent.
    StoreView store();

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
                            case Outcome.Unavailable<List<Long>>(var reason, var isDefinite) ->
                                new Outcome.Unavailable<>(reason, isDefinite);
                        }));
    }

    /// Renews several leases with one message to the leader.
    ///
    /// @param leaseIds at least one, and not more than some thousands
    /// @param reply receives a result for each of them, as from [#keepAlive(long, Consumer)]
    void keepAlive(List<Long> leaseIds, Consumer<Outcome<List<Long>>> reply);

    /// Requests a lease's remaining life from the leader. The result is empty if the lease is
    /// unknown.
    void timeToLive(long leaseId, Consumer<Outcome<Optional<LeaseLife>>> reply);

    /// The current members, by id. Names and client URLs are empty for members that have not
    /// started yet.
    List<MemberView> members();

    /// Asks the leader which members are alive and caught up. Calls back within an election timeout.
    void health(Consumer<ClusterHealth> reply);

    /// The time since this member last heard from a leader, or since its start; zero while it leads.
    Duration sinceLeaderContact();

    /// Changes the membership, and calls back once the change is in force here. A new member starts
    /// as a learner. It votes as soon as it has caught up, unless it is to stay a learner.
    ///
    /// @param command refused with [Outcome.Unavailable] and the reason if the cluster could lose
    ///     its majority
    void changeMembers(Caller caller, MembershipChange command, Consumer<Outcome<CommandResult>> reply);

    /// Starts to transfer leadership to another voter, if this member leads. [#status] shows
    /// whether it succeeded.
    void transferLeadership(long memberId);

    /// The time that state machines see: see [io.althing.store.module.Workspace#timeMillis]. Exact on the
    /// leader.
    InstantSource clusterClock();

    /// How the cluster's time relates to the wall clocks of the members.
    default ClockStatus clockStatus() {
        return new ClockStatus(clusterClock().millis(), 0, 0, 0);
    }

    /// The time of day by the clocks of a majority. Use it in place of this machine's clock for
    /// times that are compared with those of clients or other members, such as a token's expiry.
    default InstantSource majorityClock() {
        return () -> Instant.ofEpochMilli(clockStatus().majorityMillis());
    }

    MemberStatus status();

    /// Whether this member does not vote: it is a learner, or has no configuration yet.
    boolean isLearner();

    /// The metrics of this member.
    NodeMetrics metrics();

    /// The number of writes received by this member that are not answered yet.
    int pendingWrites();

    /// Returns a positive random number, for the id of a lease or similar.
    long randomId();

    /// @param remainingSeconds rounded down
    record LeaseLife(long id, long grantedSeconds, long remainingSeconds) {}

    record MemberView(long id, String name, List<String> peerUrls, List<String> clientUrls, boolean isLearner) {}

    /// @param role the role in Raft: leader, follower, candidate and so on
    /// @param leaderId 0 if no leader is known
    /// @param lastIndex the last entry in its log, committed or not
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
