package io.althing.feature.coordination.service;

import io.althing.api.v1.AcquireRequest;
import io.althing.api.v1.AcquireResponse;
import io.althing.api.v1.AwaitRequest;
import io.althing.api.v1.AwaitResponse;
import io.althing.api.v1.CancelRequest;
import io.althing.api.v1.CancelResponse;
import io.althing.api.v1.ForceReleaseRequest;
import io.althing.api.v1.ForceReleaseResponse;
import io.althing.api.v1.ListResourcesRequest;
import io.althing.api.v1.ListResourcesResponse;
import io.althing.api.v1.LocksGrpc;
import io.althing.api.v1.LookRequest;
import io.althing.api.v1.ProclaimRequest;
import io.althing.api.v1.ProclaimResponse;
import io.althing.api.v1.ReleaseRequest;
import io.althing.api.v1.ReleaseResponse;
import io.althing.api.v1.ResizeRequest;
import io.althing.api.v1.ResizeResponse;
import io.althing.api.v1.ResourceState;
import io.althing.feature.coordination.state.CoordinationKeys;
import io.althing.feature.coordination.state.CoordinationModule;
import io.althing.feature.coordination.state.CoordinationQueries;
import io.althing.feature.coordination.state.CoordinationRequest;
import io.althing.feature.coordination.state.CoordinationResponse;
import io.althing.feature.coordination.state.InvalidArgumentException;
import io.althing.feature.coordination.state.ResourceRequest;
import io.althing.feature.coordination.state.ResourceType;
import io.althing.node.Member;
import io.althing.platform.activity.RevisionTimes;
import io.althing.platform.authentication.AuthenticationInterceptor;
import io.althing.platform.grpc.ByteStrings;
import io.althing.platform.grpc.GrpcErrors;
import io.althing.platform.grpc.PageLimit;
import io.althing.platform.grpc.UnaryResponses;
import io.althing.platform.waiting.CallbackExecutor;
import io.althing.platform.waiting.WaitingCalls;
import io.althing.store.auth.Caller;
import io.althing.store.cluster.AuditAction;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.module.KeyspaceView;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.Locale;
import java.util.Objects;
import java.util.function.Predicate;

/// althing.v1.Locks.
public final class LocksService extends LocksGrpc.LocksImplBase {
    private final Member member;
    private final RevisionTimes times;
    private final CoordinationCalls calls;
    private final CallbackExecutor executor;
    private final WaitingCalls waitingCalls;

    public LocksService(Member member, RevisionTimes times, CallbackExecutor executor, WaitingCalls waitingCalls) {
        this.member = member;
        this.times = times;
        this.calls = new CoordinationCalls(member);
        this.executor = executor;
        this.waitingCalls = waitingCalls;
    }

    @Override
    public void acquire(AcquireRequest request, StreamObserver<AcquireResponse> call) {
        Caller caller = AuthenticationInterceptor.currentCaller();
        calls.checked(
                call,
                () -> new AcquireCall(
                                member,
                                waitingCalls,
                                caller,
                                ResourceMessages.acquire(request),
                                request.getWaitMillis(),
                                call)
                        .start());
    }

    @Override
    public void release(ReleaseRequest request, StreamObserver<ReleaseResponse> call) {
        Caller caller = AuthenticationInterceptor.currentCaller();
        calls.checked(call, () -> {
            CoordinationRequest.Release release = new CoordinationRequest.Release(
                    ResourceMessages.ownerId(request.getClaimant()),
                    ResourceMessages.requestNumber(request.getRequest()),
                    ResourceMessages.resources(request.getResourcesList()),
                    request.getRetry());
            calls.submit(
                    caller,
                    release,
                    call,
                    (result, revision) -> UnaryResponses.complete(
                            call,
                            ReleaseResponse.newBuilder()
                                    .setHeld(result instanceof CoordinationResponse.Released(var isHeld) && isHeld)
                                    .setRevision(revision)
                                    .build()));
        });
    }

    @Override
    public void cancel(CancelRequest request, StreamObserver<CancelResponse> call) {
        Caller caller = AuthenticationInterceptor.currentCaller();
        calls.checked(call, () -> {
            CoordinationRequest.Cancel cancel = new CoordinationRequest.Cancel(
                    ResourceMessages.ownerId(request.getClaimant()),
                    ResourceMessages.requestNumber(request.getRequest()),
                    ResourceMessages.resources(request.getResourcesList()),
                    request.getGiveBack());
            calls.submit(caller, cancel, call, (result, revision) -> {
                CancelResponse.Builder response = CancelResponse.newBuilder().setRevision(revision);
                if (result instanceof CoordinationResponse.Granted(var tokens)) {
                    response.setAcquired(true).addAllTokens(tokens);
                }
                UnaryResponses.complete(call, response.build());
            });
        });
    }

    @Override
    public void proclaim(ProclaimRequest request, StreamObserver<ProclaimResponse> call) {
        Caller caller = AuthenticationInterceptor.currentCaller();
        calls.checked(call, () -> {
            ResourceRequest election =
                    new ResourceRequest(ResourceType.ELECTION, Bytes.utf8(request.getElection()), ResourceRequest.ALL);
            CoordinationRequest.Proclaim proclaim = new CoordinationRequest.Proclaim(
                    ResourceMessages.ownerId(request.getClaimant()), election, ByteStrings.toBytes(request.getValue()));
            calls.submit(
                    caller,
                    proclaim,
                    call,
                    (result, revision) -> UnaryResponses.complete(
                            call,
                            ProclaimResponse.newBuilder().setRevision(revision).build()));
        });
    }

    @Override
    public void resize(ResizeRequest request, StreamObserver<ResizeResponse> call) {
        Caller caller = AuthenticationInterceptor.currentCaller();
        calls.checked(call, () -> {
            ResourceRequest semaphore = new ResourceRequest(
                    ResourceType.SEMAPHORE, Bytes.utf8(request.getSemaphore()), request.getPermits());
            calls.submit(
                    caller,
                    new CoordinationRequest.ResizeSemaphore(semaphore),
                    call,
                    (result, revision) -> UnaryResponses.complete(
                            call,
                            ResizeResponse.newBuilder().setRevision(revision).build()));
        });
    }

    @Override
    public void await(AwaitRequest request, StreamObserver<AwaitResponse> call) {
        Caller caller = AuthenticationInterceptor.currentCaller();
        calls.checked(call, () -> {
            ResourceRequest resource =
                    new ResourceRequest(ResourceMessages.kind(request.getKind()), Bytes.utf8(request.getName()), 1);
            boolean isForOpening = switch (request.getUntil()) {
                case OPEN -> true;
                case FREE -> false;
                case UNRECOGNIZED ->
                    throw InvalidArgumentException.because(
                            "unknown value of `until`: use OPEN or FREE, or upgrade the server");
            };
            if (isForOpening && resource.resourceType() != ResourceType.BARRIER) {
                throw InvalidArgumentException.because(
                        "only a barrier opens: wait until the resource is free, or acquire it");
            }
            Predicate<KeyspaceView> condition = keys -> isForOpening
                    ? new CoordinationQueries(keys).isOpen(resource)
                    : new CoordinationQueries(keys)
                            .status(resource, 1)
                            .holders()
                            .isEmpty();
            var conditionCall = new ConditionCall<>(
                    member,
                    waitingCalls,
                    isForOpening
                            ? KeyRange.single(CoordinationKeys.open(resource))
                            : CoordinationKeys.allHolds(resource),
                    condition,
                    keys -> AwaitResponse.newBuilder()
                            .setReached(condition.test(keys))
                            .setRevision(keys.revision())
                            .build(),
                    call);
            UnaryResponses.whenLinearizable(member, call, store -> {
                GrpcErrors.throwIfFailed(store.authorizer().checkRead(caller, KeyRange.single(resource.name())));
                conditionCall.start(request.getWaitMillis());
            });
        });
    }

    @Override
    public void look(LookRequest request, StreamObserver<ResourceState> call) {
        Caller caller = AuthenticationInterceptor.currentCaller();
        calls.checked(call, () -> {
            ResourceRequest resource = resource(request);
            UnaryResponses.respondLinearizable(member, call, store -> {
                GrpcErrors.throwIfFailed(store.authorizer().checkRead(caller, KeyRange.single(resource.name())));
                return state(resource, limit(request));
            });
        });
    }

    @Override
    public void observe(LookRequest request, StreamObserver<ResourceState> call) {
        Caller caller = AuthenticationInterceptor.currentCaller();
        calls.checked(call, () -> {
            ResourceRequest resource = resource(request);
            var out = (ServerCallStreamObserver<ResourceState>) call;
            ResourceObserver observer =
                    new ResourceObserver(member, executor, resource, () -> state(resource, limit(request)), out);
            UnaryResponses.whenLinearizable(member, call, store -> {
                GrpcErrors.throwIfFailed(store.authorizer().checkRead(caller, KeyRange.single(resource.name())));
                observer.start();
            });
        });
    }

    private static ResourceRequest resource(LookRequest request) {
        return new ResourceRequest(ResourceMessages.kind(request.getKind()), Bytes.utf8(request.getName()), 1);
    }

    private static int limit(LookRequest request) {
        return PageLimit.of(request.getLimit());
    }

    private ResourceState state(ResourceRequest resource, int limit) {
        var keys = member.store().keys(CoordinationModule.NUMBER);
        return new ResourceMessages(keys, times).state(new CoordinationQueries(keys).status(resource, limit));
    }

    @Override
    public void list(ListResourcesRequest request, StreamObserver<ListResourcesResponse> call) {
        Caller caller = AuthenticationInterceptor.currentCaller();
        calls.checked(
                call,
                () -> calls.respondLinearizable(
                        call, store -> new ListResponses(store, caller, times).resources(request)));
    }

    @Override
    public void forceRelease(ForceReleaseRequest request, StreamObserver<ForceReleaseResponse> call) {
        Caller caller = AuthenticationInterceptor.currentCaller();
        calls.checked(call, () -> {
            ResourceRequest resource =
                    new ResourceRequest(ResourceMessages.kind(request.getKind()), Bytes.utf8(request.getName()), 1);
            CoordinationRequest.ForceRelease forceRelease = new CoordinationRequest.ForceRelease(
                    ResourceMessages.ownerId(request.getClaimant()),
                    resource,
                    request.getToken(),
                    Objects.requireNonNullElse(caller.user(), ""));
            AuditAction auditAction = new AuditAction(
                    "lock.force-release",
                    request.getKind().name().toLowerCase(Locale.ROOT) + " " + request.getName(),
                    "held by " + request.getClaimant().getOwner() + " in session "
                            + Long.toHexString(request.getClaimant().getSession()) + " with token "
                            + request.getToken());
            calls.submit(
                    caller,
                    forceRelease,
                    auditAction,
                    call,
                    (result, revision) -> UnaryResponses.complete(
                            call,
                            ForceReleaseResponse.newBuilder()
                                    .setRevision(revision)
                                    .build()));
        });
    }
}
