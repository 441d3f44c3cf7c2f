package io.althing.simulation.check;

import io.althing.node.environment.PeerMessage;
import io.althing.raft.Raft;
import io.althing.raft.RaftMessage;
import io.althing.raft.RaftRole;
import io.althing.raft.log.EntryKind;
import io.althing.raft.log.LogEntry;
import io.althing.raft.log.LogPosition;
import io.althing.raft.membership.Configuration;
import io.althing.raft.membership.MemberId;
import io.althing.simulation.cluster.SimNetwork;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;

/// Checks the rules of membership changes, across all members and their restarts:
///
/// - Members whose logs end at the same entry use the same configuration (Raft §6).
/// - A leader changes the configuration one step at a time, and only after it has committed an
///   entry of its term.
/// - A member that is not a voter never campaigns.
/// - A member that has learned the id of a peer's data directory rejects that peer with any other
///   directory.
/// - A member votes and acknowledges entries with only one data directory.
public final class MembershipCheck implements SimNetwork.Observer {
    static final Configuration NO_MEMBERS = Configuration.of(List.of());

    /// The configuration that a member currently uses.
    ///
    /// @param index the member's last log index when the configuration was first observed; the
    ///     configuration's entry is at or before this index
    private record ActiveConfiguration(Configuration configuration, long index) {}

    private record KnownPeer(MemberId one, MemberId other) {}

    private record LeaderTerm(MemberId leader, long term) {}

    /// The progress of one leader in its term.
    ///
    /// @param firstIndex the index of the first entry of this term that the leader has sent
    /// @param changeIndex the index of the last membership change that the leader has sent, or 0 if
    ///     there is none
    private record Sent(long firstIndex, long changeIndex) {}

    private final Map<MemberId, ActiveConfiguration> active = new HashMap<>();

    /// The index of the last membership change that was sent to each member. A leader may send two
    /// at once, and the second may revert the first.
    private final Map<MemberId, Long> changesSent = new HashMap<>();

    private final Map<MemberId, LogPosition> ends = new HashMap<>();
    private final Map<LogPosition, Configuration> configurations = new HashMap<>();
    private final Map<KnownPeer, UUID> directories = new HashMap<>();
    /// The id of the data directory with which each member last connected.
    private final Map<MemberId, UUID> connectedWith = new HashMap<>();
    /// The id of the data directory with which each member first voted or acknowledged entries.
    private final Map<MemberId, UUID> promisedWith = new HashMap<>();
    private final Map<LeaderTerm, Sent> leaderTerms = new HashMap<>();

    /// Returns the configuration of a log that ends at `last`, or an empty configuration if no such
    /// log was observed.
    Configuration after(LogPosition last) {
        return configurations.getOrDefault(last, NO_MEMBERS);
    }

    @Override
    public void sent(MemberId from, MemberId to, PeerMessage message) {
        if (isPromise(message)) {
            UUID directory = Objects.requireNonNull(connectedWith.get(from));
            UUID first = promisedWith.putIfAbsent(from, directory);
            Checks.require(
                    first == null || first.equals(directory),
                    () -> "member " + from + " votes or acknowledges entries, and did so before with a directory that"
                            + " it has lost: " + message);
        }
        if (!(message instanceof PeerMessage.Consensus(RaftMessage.AppendRequest request))) {
            return;
        }
        LeaderTerm leaderTerm = new LeaderTerm(from, request.term());
        for (LogEntry logEntry : request.entries()) {
            boolean isChange = logEntry.kind() == EntryKind.CONFIGURATION;
            if (isChange) {
                changesSent.merge(to, logEntry.index(), Math::max);
            }
            if (logEntry.term() == request.term()) {
                Sent before = leaderTerms.getOrDefault(leaderTerm, new Sent(logEntry.index(), 0));
                long firstIndex = Math.min(before.firstIndex, logEntry.index());
                long changeIndex = isChange
                        ? change(leaderTerm, new Sent(firstIndex, before.changeIndex), logEntry, request.commitIndex())
                        : before.changeIndex;
                leaderTerms.put(leaderTerm, new Sent(firstIndex, changeIndex));
            }
        }
    }

    private static boolean isPromise(PeerMessage message) {
        return message instanceof PeerMessage.Consensus(var inner)
                && (inner instanceof RaftMessage.VoteReply(var _, var isPreVote, var isGranted)
                                && isGranted
                                && !isPreVote
                        || inner instanceof RaftMessage.AppendReply reply && reply.isAccepted());
    }

    /// Checks that the leader has committed its previous membership change and an entry of its term
    /// before it sends another change. Returns the index of the latest change.
    private static long change(LeaderTerm leaderTerm, Sent sent, LogEntry logEntry, long commitIndex) {
        Checks.require(
                logEntry.index() <= sent.changeIndex || commitIndex >= Math.max(sent.firstIndex, sent.changeIndex),
                () -> "leader " + leaderTerm.leader + " of term " + leaderTerm.term + " changes the members at index "
                        + logEntry.index() + " with only " + commitIndex + " committed: " + sent);
        return Math.max(sent.changeIndex, logEntry.index());
    }

    /// Records that a member has started. If its disk was damaged, it may have forgotten the
    /// directory ids of its peers.
    public void started(MemberId member, boolean isDamaged) {
        if (isDamaged) {
            directories.keySet().removeIf(each -> each.one.equals(member));
        }
    }

    /// Checks a member's status. A member uses the last configuration in its log, whether that is
    /// committed or not.
    public void observe(Raft.RaftStatus status) {
        ActiveConfiguration before = active.get(status.self());
        ActiveConfiguration current = before != null && before.configuration.equals(status.configuration())
                ? before
                : new ActiveConfiguration(status.configuration(), status.last().index());
        active.put(status.self(), current);
        Checks.require(
                status.role() != RaftRole.CANDIDATE
                        || status.commitIndex() < Math.max(current.index, changesSent.getOrDefault(status.self(), 0L))
                        || current.configuration.isVoter(status.self()),
                () -> "a candidate is not a voter: " + status);
        if (status.last().equals(ends.put(status.self(), status.last()))) {
            return;
        }
        Configuration other = configurations.putIfAbsent(status.last(), status.configuration());
        Checks.require(
                other == null || other.equals(status.configuration()),
                () -> "member " + status.self() + " has " + status.configuration() + " in force after " + status.last()
                        + ", another has " + other);
    }

    @Override
    public void reverted(MemberId member) {
        started(member, true);
    }

    @Override
    public void peerLearned(MemberId one, MemberId other, UUID directory) {
        directories.put(new KnownPeer(one, other), directory);
    }

    @Override
    public void admitted(MemberId by, MemberId dialler, UUID directory) {
        connectedWith.put(dialler, directory);
        UUID known = directories.get(new KnownPeer(by, dialler));
        Checks.require(
                known == null || known.equals(directory),
                () -> "member " + by + " accepts " + dialler + " with another directory than the one it knows");
    }
}
