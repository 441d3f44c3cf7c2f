package io.althing.feature.coordination.service;

import io.althing.api.v1.CloseSessionRequest;
import io.althing.api.v1.CloseSessionResponse;
import io.althing.api.v1.KeepSessionAliveRequest;
import io.althing.api.v1.KeepSessionAliveResponse;
import io.althing.api.v1.ListSessionsRequest;
import io.althing.api.v1.ListSessionsResponse;
import io.althing.api.v1.MissingClaim;
import io.althing.api.v1.OpenSessionRequest;
import io.althing.api.v1.OpenSessionResponse;
import io.althing.api.v1.ReviewClaimsRequest;
import io.althing.api.v1.ReviewClaimsResponse;
import io.althing.api.v1.SessionClaim;
import io.althing.api.v1.SessionsGrpc;
import io.althing.feature.coordination.state.CoordinationModule;
import io.althing.feature.coordination.state.CoordinationQueries;
import io.althing.feature.coordination.state.CoordinationRequest;
import io.althing.feature.coordination.state.InvalidArgumentException;
import io.althing.feature.coordination.state.OwnerId;
import io.althing.feature.coordination.state.ResourceRequest;
import io.althing.node.Member;
import io.althing.node.Outcome;
import io.althing.platform.activity.RevisionTimes;
import io.althing.platform.authentication.AuthenticationInterceptor;
import io.althing.platform.grpc.GrpcErrors;
import io.althing.platform.grpc.LeaseRules;
import io.althing.platform.grpc.UnaryResponses;
import io.althing.store.StoreView;
import io.althing.store.auth.Caller;
import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import io.althing.store.data.Bytes;
import io.althing.store.module.KeyspaceView;
import io.grpc.stub.StreamObserver;

/// althing.v1.Sessions. A session is a lease with a label, a lock delay and the user who opened it.
public final class SessionsService extends SessionsGrpc.SessionsImplBase {
    private static final long DEFAULT_TTL_SECONDS = 30;
    private static final int CLAIMS_MAX = 1000;

    private final Member member;
    private final RevisionTimes times;
    private final CoordinationCalls calls;

    public SessionsService(Member member, RevisionTimes times) {
        this.member = member;
        this.times = times;
        this.calls = new CoordinationCalls(member);
    }

    @Override
    public void open(OpenSessionRequest request, StreamObserver<OpenSessionResponse> call) {
        Caller caller = AuthenticationInterceptor.currentCaller();
        calls.checked(call, () -> {
            long id = member.randomId();
            String user = caller.user();
            var description = new CoordinationRequest.DescribeSession(
                    id, request.getLockDelaySeconds(), request.getLabel(), user == null ? "" : user);
            Command.GrantLease grant = LeaseRules.grant(
                    member, id, request.getTtlSeconds() == 0 ? DEFAULT_TTL_SECONDS : request.getTtlSeconds());
            member.write(
                    grant.onBehalfOf(caller),
                    UnaryResponses.onSuccess(
                            call,
                            _ -> calls.submit(
                                    caller,
                                    description,
                                    call,
                                    (_, _) -> UnaryResponses.complete(
                                            call,
                                            OpenSessionResponse.newBuilder()
                                                    .setSession(id)
                                                    .setTtlSeconds(grant.ttl().toSeconds())
                                                    .build()))));
        });
    }

    @Override
    public void keepAlive(KeepSessionAliveRequest request, StreamObserver<KeepSessionAliveResponse> call) {
        Caller caller = AuthenticationInterceptor.currentCaller();
        UnaryResponses.checked(call, () -> {
            GrpcErrors.throwIfFailed(CoordinationModule.checkRenewal(member.store(), caller, request.getSession()));
            member.keepAlive(request.getSession(), outcome -> {
                switch (outcome) {
                    case Outcome.Answered<Long>(var ttlSeconds)
                    when ttlSeconds > 0 ->
                        UnaryResponses.complete(
                                call,
                                KeepSessionAliveResponse.newBuilder()
                                        .setTtlSeconds(ttlSeconds)
                                        .setTakenRevision(new CoordinationQueries(
                                                        member.store().keys(CoordinationModule.NUMBER))
                                                .forcedReleaseRevision(request.getSession()))
                                        .build());
                    case Outcome.Answered<Long>(var _) ->
                        call.onError(CoordinationErrors.sessionLost(request.getSession()));
                    case Outcome.Unavailable<Long>(var reason, var isDefinite) -> call.onError(GrpcErrors.of(reason));
                }
            });
        });
    }

    @Override
    public void review(ReviewClaimsRequest request, StreamObserver<ReviewClaimsResponse> call) {
        Caller caller = AuthenticationInterceptor.currentCaller();
        calls.checked(call, () -> {
            if (request.getClaimsCount() > CLAIMS_MAX) {
                throw InvalidArgumentException.because(
                        request.getClaimsCount() + " claims in one request: send at most " + CLAIMS_MAX);
            }
            calls.respondLinearizable(call, store -> {
                GrpcErrors.throwIfFailed(CoordinationModule.checkRenewal(member.store(), caller, request.getSession()));
                return review(request, store);
            });
        });
    }

    private static ReviewClaimsResponse review(ReviewClaimsRequest request, StoreView store) {
        KeyspaceView keys = store.keys(CoordinationModule.NUMBER);
        if (!keys.hasLease(request.getSession())) {
            throw CoordinationErrors.sessionLost(request.getSession());
        }
        CoordinationQueries queries = new CoordinationQueries(keys);
        var response = ReviewClaimsResponse.newBuilder().setRevision(keys.revision());
        for (int i = 0; i < request.getClaimsCount(); i++) {
            SessionClaim claim = request.getClaims(i);
            ResourceRequest resource =
                    new ResourceRequest(ResourceMessages.kind(claim.getKind()), Bytes.utf8(claim.getName()), 1);
            OwnerId owner = new OwnerId(request.getSession(), claim.getOwner());
            if (!queries.isHeld(resource, owner, claim.getToken())) {
                String by = queries.forceReleasedBy(resource, owner, claim.getToken());
                response.addMissing(MissingClaim.newBuilder()
                        .setIndex(i)
                        .setForced(by != null)
                        .setBy(by == null ? "" : by));
            }
        }
        return response.build();
    }

    @Override
    public void list(ListSessionsRequest request, StreamObserver<ListSessionsResponse> call) {
        Caller caller = AuthenticationInterceptor.currentCaller();
        calls.checked(
                call,
                () -> calls.respondLinearizable(
                        call, store -> new ListResponses(store, caller, times).sessions(request)));
    }

    @Override
    public void close(CloseSessionRequest request, StreamObserver<CloseSessionResponse> call) {
        long session = request.getSession();
        member.write(
                new Command.RevokeLease(session).onBehalfOf(AuthenticationInterceptor.currentCaller()), outcome -> {
                    if (outcome instanceof Outcome.Answered<CommandResult>(CommandResult.Failed failed)
                            && failed.failure() == CommandResult.Failure.LEASE_NOT_FOUND) {
                        call.onError(CoordinationErrors.sessionLost(session));
                    } else {
                        UnaryResponses.onSuccess(
                                        call,
                                        revoked -> UnaryResponses.complete(
                                                call, CloseSessionResponse.getDefaultInstance()))
                                .accept(outcome);
                    }
                });
    }
}
