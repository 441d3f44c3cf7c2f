package io.althing.testkit.peer;

import io.althing.testkit.MemberPages;
import io.etcd.jetcd.api.ClusterGrpc;
import io.etcd.jetcd.api.MaintenanceGrpc;
import io.etcd.jetcd.api.MemberAddRequest;
import io.etcd.jetcd.api.MemberListRequest;
import io.etcd.jetcd.api.MemberRemoveRequest;
import io.etcd.jetcd.api.MoveLeaderRequest;
import io.etcd.jetcd.api.StatusRequest;
import io.etcd.jetcd.api.StatusResponse;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/// Sends requests to one member, over the etcd API and HTTP, as clients and operators do.
public final class MemberClient implements AutoCloseable {
    private static final int ANSWER_BYTES_MAX = 64 << 20;
    private static final long LOOK_SECONDS = 1;
    private static final long OPERATE_SECONDS = 10;

    private final String endpoint;
    private final ManagedChannel channel;

    public MemberClient(int port) {
        this.endpoint = "http://127.0.0.1:" + port;
        this.channel = NettyChannelBuilder.forAddress("127.0.0.1", port)
                .usePlaintext()
                .directExecutor()
                .maxInboundMessageSize(ANSWER_BYTES_MAX)
                .build();
    }

    /// The Raft status that a member reports.
    ///
    /// @param leaderId the id of the leader, or 0 if the member knows no leader
    public record RaftView(long memberId, long leaderId, long term) {
        public boolean isLeader() {
            return memberId == leaderId;
        }
    }

    /// Returns the member's client URL.
    public String endpoint() {
        return endpoint;
    }

    public ManagedChannel channel() {
        return channel;
    }

    /// Reconnects at once instead of after the backoff.
    public void reconnect() {
        channel.resetConnectBackoff();
    }

    /// Queries the member's Raft status. Returns empty if the member does not respond within a
    /// second.
    public Optional<RaftView> raftView() {
        try {
            StatusResponse status = MaintenanceGrpc.newBlockingStub(channel)
                    .withDeadlineAfter(LOOK_SECONDS, TimeUnit.SECONDS)
                    .status(StatusRequest.getDefaultInstance());
            return Optional.of(
                    new RaftView(status.getHeader().getMemberId(), status.getLeader(), status.getRaftTerm()));
        } catch (StatusRuntimeException _) {
            return Optional.empty();
        }
    }

    /// Asks this member to transfer leadership to the member with the given id.
    ///
    /// @throws StatusRuntimeException if the request fails
    public void transferLeadership(long memberId) {
        MaintenanceGrpc.newBlockingStub(channel)
                .withDeadlineAfter(OPERATE_SECONDS, TimeUnit.SECONDS)
                .moveLeader(MoveLeaderRequest.newBuilder().setTargetID(memberId).build());
    }

    /// Adds a member with the given peer URL, and returns whether that has succeeded.
    public boolean addMember(String peerUrl) {
        return isDone(() -> cluster()
                .memberAdd(MemberAddRequest.newBuilder().addPeerURLs(peerUrl).build()));
    }

    /// Removes the member with the given id, and returns whether that has succeeded.
    public boolean removeMember(long memberId) {
        return isDone(() -> cluster()
                .memberRemove(MemberRemoveRequest.newBuilder().setID(memberId).build()));
    }

    /// An error that says that the change was already made counts as success, because the response
    /// to an earlier attempt may have been lost.
    private static boolean isDone(Runnable change) {
        try {
            change.run();
            return true;
        } catch (StatusRuntimeException e) {
            String text = String.valueOf(e.getStatus().getDescription());
            return text.contains("member not found") || text.contains("Peer URLs already exists");
        }
    }

    private ClusterGrpc.ClusterBlockingStub cluster() {
        return ClusterGrpc.newBlockingStub(channel).withDeadlineAfter(OPERATE_SECONDS, TimeUnit.SECONDS);
    }

    /// Returns whether a member with this peer URL has joined and is a voter. A listed member
    /// without a name does not count: it has never started, although it is already listed as a
    /// voter.
    ///
    /// @throws StatusRuntimeException if the request fails
    public boolean hasVoter(String peerUrl) {
        return cluster().memberList(MemberListRequest.getDefaultInstance()).getMembersList().stream()
                .anyMatch(member -> member.getPeerURLsList().contains(peerUrl)
                        && !member.getName().isEmpty()
                        && !member.getIsLearner());
    }

    public boolean isHealthy() {
        return MemberPages.isHealthy(endpoint);
    }

    /// Returns the member's applied index and state hash as `INDEX/HASH`, or an empty string if the
    /// member does not respond.
    public String stateHash() {
        return MemberPages.stateHash(endpoint);
    }

    public long metric(String name) {
        return MemberPages.metric(MemberPages.page(endpoint, "/metrics"), name);
    }

    @Override
    public void close() {
        channel.shutdownNow();
    }
}
