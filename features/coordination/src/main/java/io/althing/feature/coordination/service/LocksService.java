package io.althing.feature.coordination.service;

import static io.althing.feature.coordination.state.CoordinationReason.require;
import static io.althing.feature.coordination.state.CoordinationTables.HOLDS;
import static io.althing.feature.coordination.state.CoordinationTables.OPEN_BARRIERS;
import static io.althing.platform.authentication.AuthenticationInterceptor.currentCaller;
import static io.althing.platform.grpc.UnaryResponses.respond;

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
import io.althing.feature.coordination.state.CoordinationModule;
import io.althing.feature.coordination.state.CoordinationQueries;
import io.althing.feature.coordination.state.CoordinationReason;
import io.althing.feature.coordination.state.CoordinationRequest;
import io.althing.feature.coordination.state.CoordinationResponse;
import io.althing.feature.coordination.state.ResourceId;
import io.althing.feature.coordination.state.ResourceRequest;
import io.althing.feature.coordination.state.ResourceType;
import io.althing.platform.ProtocolContext;
import io.althing.platform.grpc.ByteStrings;
import io.althing.platform.grpc.PageLimit;
import io.althing.platform.grpc.UnaryResponses;
import io.althing.platform.lock.ClientPrivacy;
import io.althing.platform.read.Observed;
import io.althing.platform.read.ReadPermission;
import io.althing.platform.read.StateAccess;
import io.althing.platform.state.Slice;
import io.althing.store.auth.Caller;
import io.althing.store.auth.PermissionSpace;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.module.KeyspaceView;
import io.grpc.stub.StreamObserver;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/// Implements the gRPC service `althing.v1.Locks` for locks, semaphores, elections and barriers.
public final class LocksService extends LocksGrpc.LocksImplBase {
    private final ProtocolContext context;
    private final StateAccess<CoordinationRequest> access;

    public LocksService(ProtocolContext context) {
        this.context = context;
        this.access = context.access(CoordinationModule.MACHINE);
    }

    @Override
    public void acquire(AcquireRequest request, StreamObserver<AcquireResponse> call) {
        UnaryResponses.checked(call, () -> new AcquireCall(context, request, call).start());
    }

    @Override
    public void release(ReleaseRequest request, StreamObserver<ReleaseResponse> call) {
        respond(call, () -> {
            var release = new CoordinationRequest.Release(
                    ResourceMessages.ownerId(request.getClaimant()),
                    ResourceMessages.requestNumber(request.getRequest()),
                    ResourceMessages.resources(request.getResourcesList()),
                    request.getRetry());
            return access.write(
                    currentCaller(),
                    release,
                    CoordinationResponse.Released.class,
                    (released, revision) -> ReleaseResponse.newBuilder()
                            .setHeld(released.isHeld())
                            .setRevision(revision)
                            .build());
        });
    }

    @Override
    public void cancel(CancelRequest request, StreamObserver<CancelResponse> call) {
        respond(call, () -> {
            var cancel = new CoordinationRequest.Cancel(
                    ResourceMessages.ownerId(request.getClaimant()),
                    ResourceMessages.requestNumber(request.getRequest()),
                    ResourceMessages.resources(request.getResourcesList()),
                    request.getGiveBack());
            return access.write(currentCaller(), cancel, CoordinationResponse.class, (result, revision) -> {
                CancelResponse.Builder response = CancelResponse.newBuilder().setRevision(revision);
                if (result instanceof CoordinationResponse.Granted(var tokens)) {
                    response.setAcquired(true).addAllTokens(tokens);
                }
                return response.build();
            });
        });
    }

    @Override
    public void proclaim(ProclaimRequest request, StreamObserver<ProclaimResponse> call) {
        var proclaim = new CoordinationRequest.Proclaim(
                ResourceMessages.ownerId(request.getClaimant()),
                Bytes.utf8(request.getElection()),
                ByteStrings.toBytes(request.getValue()));
        respond(
                call,
                () -> write(
                        proclaim,
                        revision -> ProclaimResponse.newBuilder()
                                .setRevision(revision)
                                .build()));
    }

    @Override
    public void resize(ResizeRequest request, StreamObserver<ResizeResponse> call) {
        Bytes name = Bytes.utf8(request.getSemaphore());
        CoordinationRequest resize = request.getPermits() == 0
                ? new CoordinationRequest.DeleteSemaphore(name)
                : new CoordinationRequest.ResizeSemaphore(
                        new ResourceRequest(ResourceType.SEMAPHORE, name, request.getPermits()));
        respond(
                call,
                () -> write(
                        resize,
                        revision -> ResizeResponse.newBuilder()
                                .setRevision(revision)
                                .build()));
    }

    @Override
    public void forceRelease(ForceReleaseRequest request, StreamObserver<ForceReleaseResponse> call) {
        respond(call, () -> {
            var force = new CoordinationRequest.ForceRelease(
                    ResourceMessages.ownerId(request.getClaimant()),
                    ResourceMessages.resourceId(request.getKind(), request.getName()),
                    request.getToken(),
                    Objects.requireNonNullElse(currentCaller().user(), ""));
            return write(
                    force,
                    revision -> ForceReleaseResponse.newBuilder()
                            .setRevision(revision)
                            .build());
        });
    }

    /// Writes a request on behalf of the current caller.
    ///
    /// @param response creates the response from the revision after the request was applied
    private <A> CompletableFuture<A> write(CoordinationRequest request, Function<Long, A> response) {
        return access.write(
                currentCaller(), request, CoordinationResponse.Done.class, (_, revision) -> response.apply(revision));
    }

    @Override
    public void await(AwaitRequest request, StreamObserver<AwaitResponse> call) {
        UnaryResponses.checked(call, () -> {
            ResourceId resource = ResourceMessages.resourceId(request.getKind(), request.getName());
            boolean isForOpening = switch (request.getUntil()) {
                case OPEN -> true;
                case FREE -> false;
                case UNRECOGNIZED ->
                    throw CoordinationReason.INVALID.because(
                            "unknown value of `until`: use OPEN or FREE, or upgrade the server");
            };
            require(
                    !isForOpening || resource.resourceType() == ResourceType.BARRIER,
                    "only a barrier opens: wait until the resource is free, or acquire it");
            Slice<?, ?> rows = isForOpening ? OPEN_BARRIERS.where(resource.name()) : HOLDS.where(resource);
            Function<KeyspaceView, AwaitResponse> response = keys -> AwaitResponse.newBuilder()
                    .setReached(
                            isForOpening ? new CoordinationQueries(keys).isOpen(resource.name()) : rows.isEmpty(keys))
                    .setRevision(keys.revision())
                    .build();
            new StateWaits(context)
                    .await(
                            resource.name(),
                            rows.range(),
                            request.getWaitMillis(),
                            response,
                            AwaitResponse::getReached,
                            call);
        });
    }

    @Override
    public void look(LookRequest request, StreamObserver<ResourceState> call) {
        respond(call, () -> {
            ResourceId resource = ResourceMessages.resourceId(request.getKind(), request.getName());
            Caller caller = currentCaller();
            return access.read(
                    caller,
                    ReadPermission.of(PermissionSpace.COORDINATION, resource.name()),
                    keys -> state(keys, caller, resource, request));
        });
    }

    @Override
    public void observe(LookRequest request, StreamObserver<ResourceState> call) {
        UnaryResponses.checked(call, () -> {
            ResourceId resource = ResourceMessages.resourceId(request.getKind(), request.getName());
            KeyRange holds = HOLDS.where(resource).range();
            Caller caller = currentCaller();
            access.stream(
                    caller,
                    ReadPermission.of(PermissionSpace.COORDINATION, resource.name()),
                    keys -> Observed.of(state(keys, caller, resource, request), holds),
                    call);
        });
    }

    private ResourceState state(KeyspaceView keys, Caller caller, ResourceId resource, LookRequest request) {
        var privacy = new ClientPrivacy(access, caller);
        return new ResourceMessages(keys, context.revisionTimes(), privacy)
                .state(resource, PageLimit.of(request.getLimit()));
    }

    @Override
    public void list(ListResourcesRequest request, StreamObserver<ListResourcesResponse> call) {
        ListResponses.serve(context, call, lists -> lists.resources(request));
    }
}
