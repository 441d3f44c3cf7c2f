package io.althing.chaos.cluster;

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

/// The connections of clients and operators to one member.
public final class MemberClient implements AutoCloseable {
    private static final int ANSWER_BYTES_MAX = 64 << 20;
    private static final long LOOK_SECONDS = 1;
    private static final long OPERATE_SECONDS = 10;

    private final String endpoint;
    private final ManagedChannel channel;

    MemberClient(int port) {
        this.endpoint = "http://127.0.0.1:" + port;
        this.channel = NettyChannelBuilder.forAddress("127.0.0.1", port)
                .usePlaintext()
                .directExecutor()
                .maxInboundMessageSize(ANSWER_BYTES_MAX)
                .build();
    }

    /// The state of consensus that a member reports.
    ///
    /// @param leaderId 0 if it knows no leader
    public record RaftView(long memberId, long leaderId, long term) {
        public boolean isLeader() {
            return memberId == leaderId;
        }
    }

    /// The address in the form that clients use.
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

    /// Empty if the member does not respond.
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

    /// @throws StatusRuntimeException if the member refuses
    public void transferLeadership(long memberId) {
        MaintenanceGrpc.newBlockingStub(channel)
                .withDeadlineAfter(OPERATE_SECONDS, TimeUnit.SECONDS)
                .moveLeader(MoveLeaderRequest.newBuilder().setTargetID(memberId).build());
    }

    /// @throws StatusRuntimeException if the member refuses
    public void addMember(String peerUrl) {
        ClusterGrpc.newBlockingStub(channel)
                .withDeadlineAfter(OPERATE_SECONDS, TimeUnit.SECONDS)
                .memberAdd(MemberAddRequest.newBuilder().addPeerURLs(peerUrl).build());
    }

    /// @throws StatusRuntimeException if the member refuses
    public void removeMember(long memberId) {
        ClusterGrpc.newBlockingStub(channel)
                .withDeadlineAfter(OPERATE_SECONDS, TimeUnit.SECONDS)
                .memberRemove(MemberRemoveRequest.newBuilder().setID(memberId).build());
    }

    /// Whether a member with this peer URL has joined and votes. A member without a name has never
    /// started, though it is listed as a voter already.
    ///
    /// @throws StatusRuntimeException if the member refuses
    public boolean hasVoter(String peerUrl) {
        return ClusterGrpc.newBlockingStub(channel)
                .withDeadlineAfter(OPERATE_SECONDS, TimeUnit.SECONDS)
                .memberList(MemberListRequest.getDefaultInstance())
                .getMembersList()
                .stream()
                .anyMatch(member -> member.getPeerURLsList().contains(peerUrl)
                        && !member.getName().isEmpty()
                        && !member.getIsLearner());
    }

    public boolean isHealthy() {
        return MemberPages.isHealthy(endpoint);
    }

    /// Returns "applied index/state hash", or an empty text without a response.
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
