package io.althing.feature.coordination.service;

import static io.althing.feature.coordination.state.CoordinationReason.require;
import static io.althing.platform.authentication.AuthenticationInterceptor.currentCaller;
import static io.althing.platform.grpc.UnaryResponses.respond;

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
import io.althing.feature.coordination.state.CoordinationReason;
import io.althing.feature.coordination.state.CoordinationRequest;
import io.althing.feature.coordination.state.CoordinationResponse;
import io.althing.feature.coordination.state.CoordinationTables.SessionClient;
import io.althing.feature.coordination.state.OwnerId;
import io.althing.feature.coordination.state.ResourceId;
import io.althing.node.Member;
import io.althing.node.Outcome;
import io.althing.platform.ProtocolContext;
import io.althing.platform.authentication.AuthenticationInterceptor;
import io.althing.platform.encoding.Utf8Text;
import io.althing.platform.error.RequestErrors;
import io.althing.platform.error.RequestException;
import io.althing.platform.grpc.LeaseRules;
import io.althing.platform.grpc.UnaryResponses;
import io.althing.platform.read.ReadPermission;
import io.althing.platform.read.StateAccess;
import io.althing.store.auth.Caller;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import io.althing.store.data.Limit;
import io.althing.store.module.KeyspaceView;
import io.grpc.stub.StreamObserver;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Implements the gRPC service `althing.v1.Sessions`. A session is a lease with a label, a lock
/// delay and the user who opened it.
public final class SessionsService extends SessionsGrpc.SessionsImplBase {
    private static final long DEFAULT_TTL_SECONDS = 30;
    private static final int NAME_BYTES = 256;

    @Limit(of = "claims in one review", per = Limit.Per.REQUEST)
    private static final int CLAIMS_MAX = 1000;

    private final ProtocolContext context;
    private final Member member;
    private final StateAccess<CoordinationRequest> access;

    public SessionsService(ProtocolContext context) {
        this.context = context;
        this.member = context.member();
        this.access = context.access(CoordinationModule.MACHINE);
    }

    /// Returns the permission that is needed to renew a lease or a session. No caller may renew a
    /// lease that a state machine has created for its own use, such as a timer. Checking the
    /// permission reads the store.
    public static ReadPermission toRenew(Member member, long lease) {
        return (authorizer, caller) -> {
            KeyspaceView keys = member.store().keys(CoordinationModule.NUMBER);
            return keys.hasLease(lease) && !keys.hasClientLease(lease)
                    ? CommandResult.Failure.LEASE_NOT_FOUND
                    : authorizer.checkLeaseRenewal(caller, lease, new CoordinationQueries(keys).userOf(lease));
        };
    }

    @Override
    public void open(OpenSessionRequest request, StreamObserver<OpenSessionResponse> call) {
        Caller caller = currentCaller();
        UnaryResponses.checked(call, () -> {
            long id = member.randomId();
            var description = new CoordinationRequest.DescribeSession(
                    id,
                    request.getLockDelaySeconds(),
                    request.getLabel(),
                    Objects.requireNonNullElse(caller.user(), ""),
                    client(request));
            // Validate first, so that an invalid request does not leave a lease behind.
            description.validate();
            Command.GrantLease grant = LeaseRules.grant(
                    member, caller, id, request.getTtlSeconds() == 0 ? DEFAULT_TTL_SECONDS : request.getTtlSeconds());
            var opened = OpenSessionResponse.newBuilder()
                    .setSession(id)
                    .setTtlSeconds(grant.ttl().toSeconds())
                    .build();
            Supplier<CompletableFuture<OpenSessionResponse>> describe =
                    () -> access.write(caller, description, CoordinationResponse.Done.class, (_, _) -> opened);
            member.write(grant.onBehalfOf(caller), UnaryResponses.onSuccess(call, _ -> respond(call, describe)));
        });
    }

    private @Nullable SessionClient client(OpenSessionRequest request) {
        return member.store().membership().featureLevel() < FeatureLevel.SECOND
                ? null
                : new SessionClient(
                        Utf8Text.cut(request.getHost(), NAME_BYTES),
                        Utf8Text.cut(request.getApplication(), NAME_BYTES),
                        AuthenticationInterceptor.clientAddress());
    }

    @Override
    public void keepAlive(KeepSessionAliveRequest request, StreamObserver<KeepSessionAliveResponse> call) {
        long session = request.getSession();
        Caller caller = currentCaller();
        var reads = context.cacheFirstReads();
        respond(
                call,
                () -> reads.read(caller, () -> {
                            boolean isUnknown = visibility(caller, session) == LeaseVisibility.UNKNOWN;
                            if (!isUnknown) {
                                requireRenewable(caller, session);
                            }
                            return isUnknown;
                        })
                        .thenCompose(isUnknown -> isUnknown ? renewWhenCaughtUp(caller, session) : renew(session))
                        .thenCompose(ttlSeconds -> reads.read(caller, () -> renewed(session, ttlSeconds))));
    }

    private CompletableFuture<Long> renewWhenCaughtUp(Caller caller, long session) {
        return access.read(caller, ReadPermission.ANY_USER, _ -> {
                    requireRenewable(caller, session);
                    return session;
                })
                .thenCompose(this::renew);
    }

    private LeaseVisibility visibility(Caller caller, long session) {
        return LeaseVisibility.of(member, caller, session, access.isLeaseConcealed(caller, session));
    }

    private void requireRenewable(Caller caller, long session) {
        long visible = visibility(caller, session).idOf(session);
        access.require(caller, toRenew(member, visible));
        if (visible != session) {
            throw sessionLost(session);
        }
    }

    /// Renews a session, and returns its time to live in seconds.
    private CompletableFuture<Long> renew(long session) {
        var renewal = new CompletableFuture<Long>();
        member.keepAlive(session, outcome -> {
            switch (outcome) {
                case Outcome.Answered<Long>(var ttlSeconds) when ttlSeconds > 0 -> renewal.complete(ttlSeconds);
                case Outcome.Answered<Long>(var _) -> renewal.completeExceptionally(sessionLost(session));
                case Outcome.Unavailable<Long> unavailable ->
                    renewal.completeExceptionally(RequestErrors.explained(unavailable));
            }
        });
        return renewal;
    }

    private KeepSessionAliveResponse renewed(long session, long ttlSeconds) {
        return KeepSessionAliveResponse.newBuilder()
                .setTtlSeconds(ttlSeconds)
                .setTakenRevision(access.readNow(keys -> new CoordinationQueries(keys).forcedReleaseRevision(session)))
                .build();
    }

    @Override
    public void review(ReviewClaimsRequest request, StreamObserver<ReviewClaimsResponse> call) {
        respond(call, () -> {
            require(
                    request.getClaimsCount() <= CLAIMS_MAX,
                    request.getClaimsCount() + " claims in one request: send at most " + CLAIMS_MAX);
            Caller caller = currentCaller();
            return access.read(caller, ReadPermission.ANY_USER, keys -> {
                requireRenewable(caller, request.getSession());
                return review(request, keys);
            });
        });
    }

    private static ReviewClaimsResponse review(ReviewClaimsRequest request, KeyspaceView keys) {
        if (!keys.hasLease(request.getSession())) {
            throw sessionLost(request.getSession());
        }
        CoordinationQueries queries = new CoordinationQueries(keys);
        var response = ReviewClaimsResponse.newBuilder().setRevision(keys.revision());
        for (int i = 0; i < request.getClaimsCount(); i++) {
            SessionClaim claim = request.getClaims(i);
            ResourceId resource = ResourceMessages.resourceId(claim.getKind(), claim.getName());
            OwnerId owner = new OwnerId(request.getSession(), claim.getOwner());
            owner.validate();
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
        ListResponses.serve(context, call, lists -> lists.sessions(request));
    }

    @Override
    public void close(CloseSessionRequest request, StreamObserver<CloseSessionResponse> call) {
        var reply =
                UnaryResponses.respondWith(call, CommandResult.class, _ -> CloseSessionResponse.getDefaultInstance());
        member.write(new Command.RevokeLease(request.getSession()).onBehalfOf(currentCaller()), outcome -> {
            if (outcome instanceof Outcome.Answered<CommandResult>(CommandResult.Failed failed)
                    && failed.failure() == CommandResult.Failure.LEASE_NOT_FOUND) {
                call.onError(sessionLost(request.getSession()));
            } else {
                reply.accept(outcome);
            }
        });
    }

    private static RequestException sessionLost(long session) {
        return RequestErrors.of(CoordinationReason.SESSION_LOST.because(
                "session " + Long.toHexString(session) + " has expired or was closed: open another one"));
    }
}
