package io.althing.client.admin;

import io.althing.api.v1.AcceptClockJumpRequest;
import io.althing.api.v1.MemberReadinessRequest;
import io.althing.api.v1.MembersGrpc;
import io.althing.api.v1.MoveLeaderRequest;
import io.althing.api.v1.ReplaceMemberRequest;
import io.althing.api.v1.SkipCommandRequest;
import io.althing.client.rpc.Answer;
import io.althing.client.rpc.Rpc;
import io.etcd.jetcd.api.ClusterGrpc;
import io.etcd.jetcd.api.Member;
import io.etcd.jetcd.api.MemberAddRequest;
import io.etcd.jetcd.api.MemberListRequest;
import io.etcd.jetcd.api.MemberPromoteRequest;
import io.etcd.jetcd.api.MemberRemoveRequest;
import io.etcd.jetcd.api.MemberUpdateRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/// Lists and changes the members of the cluster. The cluster rejects a change that could leave it
/// without a majority; see docs/operate/members.md.
public final class Membership {
    private final Rpc rpc;

    public Membership(Rpc rpc) {
        this.rpc = rpc;
    }

    /// The result of adding a member.
    ///
    /// @param all all members, including the new one
    public record Added(ClusterMember member, List<ClusterMember> all) {
        public Added {
            all = List.copyOf(all);
        }
    }

    /// The result of replacing a member.
    ///
    /// @param replaced the id of the old member, which is never used again
    /// @param cluster the `name=url` entries of `--initial-cluster` with which to start the new
    ///     member
    public record Replaced(long id, long replaced, String name, List<String> peerUrls, List<String> cluster) {
        public Replaced {
            peerUrls = List.copyOf(peerUrls);
            cluster = List.copyOf(cluster);
        }
    }

    /// The result of skipping a command. Each list has names of members.
    ///
    /// @param skipping the members that have saved the decision
    /// @param restarting those of them that end their process, and must be started again
    /// @param unconfirmed the other members. They learn the decision when they connect
    public record Skipped(List<String> skipping, List<String> restarting, List<String> unconfirmed) {
        public Skipped {
            skipping = List.copyOf(skipping);
            restarting = List.copyOf(restarting);
            unconfirmed = List.copyOf(unconfirmed);
        }
    }

    /// Says whether a member should get the leadership and new clients.
    public enum Warmth {
        /// The member has followed the log for the time of `--warm-up`.
        WARM,
        /// The member has just started, and leaves the leadership and new clients to a warm member.
        WARMING_UP,
        /// The member has just started, but works like any other: the cluster is idle, or no warm
        /// member can serve.
        COLD,
        /// The member has begun to stop.
        STOPPING
    }

    /// The readiness that one member reports about itself.
    ///
    /// @param uptime the time since the member started
    /// @param problem why the member cannot serve; empty if it can
    public record Readiness(long id, boolean isLeader, Duration uptime, Warmth warmth, String problem) {}

    /// Returns the readiness of the member that responds. To reach a particular member, connect
    /// lazily with only its endpoint.
    ///
    /// @param isConfirmed whether a member that knows of no problem must prove it, by applying all
    ///     that the cluster has committed before it responds
    public Answer<Readiness> readiness(boolean isConfirmed) {
        return rpc.read(
                MembersGrpc.getReadinessMethod(),
                MemberReadinessRequest.newBuilder().setConfirm(isConfirmed).build(),
                answer -> new Readiness(
                        answer.getMember(),
                        answer.getLeader(),
                        Duration.ofMillis(answer.getUptimeMillis()),
                        switch (answer.getWarmth()) {
                            case WARM -> Warmth.WARM;
                            case WARMING_UP -> Warmth.WARMING_UP;
                            case COLD, UNRECOGNIZED -> Warmth.COLD;
                            case STOPPING -> Warmth.STOPPING;
                        },
                        answer.getProblem()));
    }

    /// Transfers the leadership to a voter. Unlike [Maintenance#moveLeader], any voter accepts this
    /// request. Needs the role `root`.
    public Answer<Boolean> moveLeader(long id) {
        var request = MoveLeaderRequest.newBuilder().setMember(id);
        return rpc.write(MembersGrpc.getMoveLeaderMethod(), request.build(), answer -> true);
    }

    private static List<ClusterMember> all(List<Member> wire) {
        return wire.stream().map(ClusterMember::of).collect(Collectors.toUnmodifiableList());
    }

    /// Returns all members, including learners.
    public Answer<List<ClusterMember>> list() {
        return rpc.read(
                ClusterGrpc.getMemberListMethod(),
                MemberListRequest.getDefaultInstance(),
                answer -> all(answer.getMembersList()));
    }

    /// Adds a member. A new member begins as a learner, which receives the data but does not vote.
    ///
    /// @param peerUrls the addresses at which other members reach the new member
    /// @param isLearner whether it stays a learner until [#promote] is called; otherwise it becomes
    ///     a voter once it has caught up
    public Answer<Added> add(List<String> peerUrls, boolean isLearner) {
        var request = MemberAddRequest.newBuilder().addAllPeerURLs(peerUrls).setIsLearner(isLearner);
        return rpc.write(
                ClusterGrpc.getMemberAddMethod(),
                request.build(),
                answer -> new Added(ClusterMember.of(answer.getMember()), all(answer.getMembersList())));
    }

    /// Removes a member permanently, and returns the remaining members.
    public Answer<List<ClusterMember>> remove(long id) {
        var request = MemberRemoveRequest.newBuilder().setID(id);
        return rpc.write(ClusterGrpc.getMemberRemoveMethod(), request.build(), answer -> all(answer.getMembersList()));
    }

    /// Changes the addresses at which other members reach a member.
    public Answer<List<ClusterMember>> update(long id, List<String> peerUrls) {
        var request = MemberUpdateRequest.newBuilder().setID(id).addAllPeerURLs(peerUrls);
        return rpc.write(ClusterGrpc.getMemberUpdateMethod(), request.build(), answer -> all(answer.getMembersList()));
    }

    /// Makes a learner a voter.
    public Answer<List<ClusterMember>> promote(long id) {
        return rpc.write(
                ClusterGrpc.getMemberPromoteMethod(),
                MemberPromoteRequest.newBuilder().setID(id).build(),
                answer -> all(answer.getMembersList()));
    }

    /// Accepts a jump of the members' clocks. When the clocks jump, the cluster's own time does not
    /// follow at once, so that a wrong clock cannot expire data early. After this call the
    /// cluster's time jumps too, and everything whose date has come, such as a delayed message,
    /// happens at once. Timeouts and retentions keep their length. Needs the role `root`.
    ///
    /// @return the size of the jump; zero if no jump was waiting to be accepted
    public Answer<Duration> acceptClockJump() {
        return rpc.write(
                MembersGrpc.getAcceptClockJumpMethod(),
                AcceptClockJumpRequest.getDefaultInstance(),
                answer -> Duration.ofMillis(answer.getJumpMillis()));
    }

    /// Makes all members skip a command of the log that kills or hangs them. The command is lost.
    /// Needs the role `root`, and a client that has connected lazily, because blocked members serve
    /// no reads.
    ///
    /// @param command the command as the members name it, such as `5113:2:9f3c01aa`
    /// @param ignoresAbsent whether to skip it although some members do not respond
    public Answer<Skipped> skipCommand(String command, boolean ignoresAbsent) {
        var request = SkipCommandRequest.newBuilder().setCommand(command).setIgnoreAbsent(ignoresAbsent);
        return rpc.write(
                MembersGrpc.getSkipCommandMethod(),
                request.build(),
                answer ->
                        new Skipped(answer.getSkippingList(), answer.getRestartingList(), answer.getUnconfirmedList()));
    }

    /// Replaces a running or lost member with a new member, in a single change.
    ///
    /// @param member the old member's name, or its id in hexadecimal
    /// @param peerUrls the addresses of the new member; empty to reuse those of the old member
    public Answer<Replaced> replace(String member, List<String> peerUrls) {
        var request = ReplaceMemberRequest.newBuilder().setMember(member).addAllPeerUrls(peerUrls);
        return rpc.write(MembersGrpc.getReplaceMethod(), request.build(), answer -> {
            List<String> cluster = new ArrayList<>();
            answer.getClusterList()
                    .forEach(each -> each.getPeerUrlsList().forEach(url -> cluster.add(each.getName() + "=" + url)));
            return new Replaced(
                    answer.getId(), answer.getReplaced(), answer.getName(), answer.getPeerUrlsList(), cluster);
        });
    }
}
