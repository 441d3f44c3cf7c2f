package io.althing.protocol.etcd;

import io.althing.node.Member;
import io.althing.node.MemberIds;
import io.althing.platform.address.Addresses;
import io.althing.platform.address.RouteInterceptor;
import io.althing.platform.authentication.AuthenticationInterceptor;
import io.althing.platform.endpoint.ClientRoute;
import io.althing.platform.error.RequestErrors;
import io.althing.platform.grpc.PeerUrls;
import io.althing.platform.grpc.UnaryResponses;
import io.althing.protocol.etcd.message.EtcdResponses;
import io.althing.protocol.etcd.message.NewerFields;
import io.althing.store.StoreView;
import io.althing.store.auth.Caller;
import io.althing.store.cluster.MemberRecord;
import io.althing.store.command.MembershipChange;
import io.etcd.jetcd.api.ClusterGrpc;
import io.etcd.jetcd.api.MemberAddRequest;
import io.etcd.jetcd.api.MemberAddResponse;
import io.etcd.jetcd.api.MemberListRequest;
import io.etcd.jetcd.api.MemberListResponse;
import io.etcd.jetcd.api.MemberPromoteRequest;
import io.etcd.jetcd.api.MemberPromoteResponse;
import io.etcd.jetcd.api.MemberRemoveRequest;
import io.etcd.jetcd.api.MemberRemoveResponse;
import io.etcd.jetcd.api.MemberUpdateRequest;
import io.etcd.jetcd.api.MemberUpdateResponse;
import io.etcd.jetcd.api.ResponseHeader;
import io.grpc.stub.StreamObserver;
import java.time.InstantSource;
import java.util.List;
import java.util.function.Supplier;

/// Implements the gRPC service `etcdserverpb.Cluster`, which lists and changes members. As in etcd,
/// its response headers have no revision.
final class ClusterService extends ClusterGrpc.ClusterImplBase {
    private final Member member;
    private final Addresses addresses;
    private final EtcdOptions options;
    private final InstantSource clock;
    private final EtcdResponses responses;

    ClusterService(Member member, Addresses addresses, EtcdOptions options, InstantSource clock) {
        this.member = member;
        this.addresses = addresses;
        this.options = options;
        this.clock = clock;
        this.responses = new EtcdResponses(member);
    }

    @Override
    public void memberList(MemberListRequest request, StreamObserver<MemberListResponse> call) {
        ClientRoute route = RouteInterceptor.current();
        Caller caller = AuthenticationInterceptor.currentCaller();
        if (NewerFields.isLinearizable(request)) {
            UnaryResponses.respondLinearizable(member, call, store -> list(store, caller, route));
        } else {
            UnaryResponses.checked(call, () -> UnaryResponses.complete(call, list(member.store(), caller, route)));
        }
    }

    private MemberListResponse list(StoreView store, Caller caller, ClientRoute route) {
        RequestErrors.throwIfFailed(store.authorizer().checkAuthenticated(caller));
        return MemberListResponse.newBuilder()
                .setHeader(header())
                .addAllMembers(members(route))
                .build();
    }

    /// Adds a member. The response reports `isLearner` as it was requested, although even a new
    /// voter is a learner until it has caught up.
    @Override
    public void memberAdd(MemberAddRequest request, StreamObserver<MemberAddResponse> call) {
        ClientRoute route = RouteInterceptor.current();
        UnaryResponses.checked(call, () -> {
            List<String> urls = PeerUrls.validated(request.getPeerURLsList());
            long id = MemberIds.addedMember(urls, clock.instant().getEpochSecond())
                    .value();
            MembershipChange add = new MembershipChange.Add(id, urls, request.getIsLearner(), options.learnersMax());
            change(
                    call,
                    add,
                    () -> MemberAddResponse.newBuilder()
                            .setHeader(header())
                            .setMember(io.etcd.jetcd.api.Member.newBuilder()
                                    .setID(id)
                                    .addAllPeerURLs(urls)
                                    .setIsLearner(request.getIsLearner()))
                            .addAllMembers(members(route))
                            .build());
        });
    }

    @Override
    public void memberRemove(MemberRemoveRequest request, StreamObserver<MemberRemoveResponse> call) {
        ClientRoute route = RouteInterceptor.current();
        change(
                call,
                new MembershipChange.Remove(request.getID()),
                () -> MemberRemoveResponse.newBuilder()
                        .setHeader(header())
                        .addAllMembers(members(route).stream()
                                .filter(each -> each.getID() != request.getID())
                                .toList())
                        .build());
    }

    @Override
    public void memberUpdate(MemberUpdateRequest request, StreamObserver<MemberUpdateResponse> call) {
        ClientRoute route = RouteInterceptor.current();
        UnaryResponses.checked(
                call,
                () -> change(
                        call,
                        new MembershipChange.Update(request.getID(), PeerUrls.validated(request.getPeerURLsList())),
                        () -> MemberUpdateResponse.newBuilder()
                                .setHeader(header())
                                .addAllMembers(members(route))
                                .build()));
    }

    @Override
    public void memberPromote(MemberPromoteRequest request, StreamObserver<MemberPromoteResponse> call) {
        ClientRoute route = RouteInterceptor.current();
        change(
                new CountedPromotion(call, member.metrics()),
                new MembershipChange.Promote(request.getID()),
                () -> MemberPromoteResponse.newBuilder()
                        .setHeader(header())
                        .addAllMembers(members(route))
                        .build());
    }

    private <A> void change(StreamObserver<A> call, MembershipChange command, Supplier<A> response) {
        member.changeMembers(
                AuthenticationInterceptor.currentCaller(),
                command,
                UnaryResponses.onSuccess(call, _ -> UnaryResponses.complete(call, response.get())));
    }

    private ResponseHeader header() {
        return responses.header(0);
    }

    private List<io.etcd.jetcd.api.Member> members(ClientRoute route) {
        return member.members().stream()
                .map(each -> io.etcd.jetcd.api.Member.newBuilder()
                        .setID(each.id())
                        .setName(each.name())
                        .addAllPeerURLs(Addresses.peerUrls(each))
                        .addAllClientURLs(addresses.clientUrls(each.id(), each.clientUrls(), route))
                        .setIsLearner(each.isLearner() && !isExpectedVoter(each.id()))
                        .build())
                .toList();
    }

    /// Returns whether a member was added as a voter and has never started. etcd's clients expect
    /// such a member to be listed as a voter. After its first start, the list shows its actual
    /// state.
    private boolean isExpectedVoter(long id) {
        MemberRecord record = member.store().membership().member(id);
        return record != null
                && record.votingStatus() == MemberRecord.VotingStatus.VOTER
                && record.replaces() == 0
                && !record.hasStarted();
    }
}
