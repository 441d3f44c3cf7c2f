package io.althing.protocol.etcd.lock;

import com.google.protobuf.ByteString;
import io.althing.node.Member;
import io.althing.platform.authentication.AuthenticationInterceptor;
import io.althing.platform.grpc.ByteStrings;
import io.althing.platform.grpc.UnaryResponses;
import io.althing.platform.waiting.CallbackExecutor;
import io.althing.protocol.etcd.message.EtcdErrors;
import io.althing.protocol.etcd.message.EtcdResponses;
import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import io.althing.store.command.KeyCondition;
import io.althing.store.command.KeyOperation;
import io.althing.store.command.RangeQuery;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.etcd.jetcd.api.CampaignRequest;
import io.etcd.jetcd.api.CampaignResponse;
import io.etcd.jetcd.api.ElectionGrpc;
import io.etcd.jetcd.api.LeaderKey;
import io.etcd.jetcd.api.LeaderRequest;
import io.etcd.jetcd.api.LeaderResponse;
import io.etcd.jetcd.api.ProclaimRequest;
import io.etcd.jetcd.api.ProclaimResponse;
import io.etcd.jetcd.api.ResignRequest;
import io.etcd.jetcd.api.ResignResponse;
import io.etcd.jetcd.api.ResponseHeader;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.function.Function;

/// Implements the gRPC service `v3electionpb.Election`. The leader is the candidate whose key is at
/// the head of the queue. The value that it proclaims is stored in that key.
public final class EtcdElectionService extends ElectionGrpc.ElectionImplBase {
    private final Member member;
    private final CallbackExecutor executor;
    private final EtcdLockQueues queues;
    private final EtcdResponses responses;

    public EtcdElectionService(Member member, CallbackExecutor executor, EtcdLockQueues queues) {
        this.member = member;
        this.executor = executor;
        this.queues = queues;
        this.responses = new EtcdResponses(member);
    }

    @Override
    public void campaign(CampaignRequest request, StreamObserver<CampaignResponse> call) {
        queues.enqueue(
                AuthenticationInterceptor.currentCaller(),
                request.getName(),
                request.getLease(),
                ByteStrings.toBytes(request.getValue()),
                call,
                (entry, revision) -> CampaignResponse.newBuilder()
                        .setHeader(responses.header(revision))
                        .setLeader(LeaderKey.newBuilder()
                                .setName(request.getName())
                                .setKey(ByteStrings.toByteString(entry.key()))
                                .setRev(entry.createRevision())
                                .setLease(entry.lease()))
                        .build());
    }

    @Override
    public void proclaim(ProclaimRequest request, StreamObserver<ProclaimResponse> call) {
        UnaryResponses.checked(call, () -> {
            if (!request.hasLeader()) {
                throw EtcdErrors.leaderFieldMissing();
            }
            LeaderKey leader = request.getLeader();
            Command.Put put = new Command.Put(
                    ByteStrings.toBytes(leader.getKey()),
                    ByteStrings.toBytes(request.getValue()),
                    leader.getLease(),
                    false,
                    false,
                    false);
            asLeader(
                    call,
                    leader,
                    put,
                    header -> ProclaimResponse.newBuilder().setHeader(header).build());
        });
    }

    /// Executes an operation only if the leader's key still exists with the same create revision.
    /// Otherwise the call fails.
    private <A> void asLeader(
            StreamObserver<A> call, LeaderKey leader, KeyOperation operation, Function<ResponseHeader, A> response) {
        KeyRange key = KeyRange.single(ByteStrings.toBytes(leader.getKey()));
        KeyCondition isSameKey = new KeyCondition(
                key, KeyCondition.Target.CREATE, KeyCondition.Relation.EQUAL, leader.getRev(), Bytes.EMPTY);
        member.write(
                new Command.Transaction(List.of(isSameKey), List.of(operation), List.of())
                        .onBehalfOf(AuthenticationInterceptor.currentCaller()),
                UnaryResponses.respondWith(call, CommandResult.Transaction.class, result -> {
                    if (!result.isSucceeded()) {
                        throw EtcdErrors.notElectionLeader();
                    }
                    return response.apply(responses.header(result.revision()));
                }));
    }

    @Override
    public void leader(LeaderRequest request, StreamObserver<LeaderResponse> call) {
        member.read(
                AuthenticationInterceptor.currentCaller(),
                first(EtcdLockQueues.queueRange(request.getName())),
                UnaryResponses.respondWith(call, CommandResult.Range.class, result -> {
                    if (result.pairs().isEmpty()) {
                        throw EtcdErrors.noElectionLeader();
                    }
                    return LeaderResponse.newBuilder()
                            .setHeader(responses.header(result.revision()))
                            .setKv(EtcdResponses.pair(result.pairs().getFirst()))
                            .build();
                }));
    }

    /// Returns a query for the oldest key of the queue, which belongs to the leader.
    private static RangeQuery first(KeyRange queueKeys) {
        return new RangeQuery(
                queueKeys, 1, 0, RangeQuery.Order.ASCEND, RangeQuery.Target.CREATE, false, false, 0, 0, 0, 0);
    }

    @Override
    public void observe(LeaderRequest request, StreamObserver<LeaderResponse> call) {
        new ElectionObserver(
                        member,
                        AuthenticationInterceptor.currentCaller(),
                        executor,
                        EtcdLockQueues.queueRange(request.getName()),
                        (ServerCallStreamObserver<LeaderResponse>) call)
                .start(queues.revocations);
    }

    @Override
    public void resign(ResignRequest request, StreamObserver<ResignResponse> call) {
        UnaryResponses.checked(call, () -> {
            if (!request.hasLeader()) {
                throw EtcdErrors.leaderFieldMissing();
            }
            ByteString key = request.getLeader().getKey();
            Command.DeleteRange delete = new Command.DeleteRange(KeyRange.single(ByteStrings.toBytes(key)), false);
            Function<ResponseHeader, ResignResponse> response =
                    header -> ResignResponse.newBuilder().setHeader(header).build();
            asLeader(call, request.getLeader(), delete, response);
        });
    }
}
