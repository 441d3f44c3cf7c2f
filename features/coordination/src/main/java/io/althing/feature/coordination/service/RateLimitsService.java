package io.althing.feature.coordination.service;

import static io.althing.platform.authentication.AuthenticationInterceptor.currentCaller;
import static io.althing.platform.grpc.UnaryResponses.respond;

import io.althing.api.v1.RateLimitsGrpc;
import io.althing.api.v1.TakePermitsRequest;
import io.althing.api.v1.TakePermitsResponse;
import io.althing.feature.coordination.state.CoordinationModule;
import io.althing.feature.coordination.state.CoordinationRequest;
import io.althing.feature.coordination.state.CoordinationResponse;
import io.althing.platform.ProtocolContext;
import io.althing.platform.read.StateAccess;
import io.althing.store.data.Bytes;
import io.grpc.stub.StreamObserver;

/// Implements the gRPC service `althing.v1.RateLimits`, which grants permits of cluster-wide rate
/// limits.
public final class RateLimitsService extends RateLimitsGrpc.RateLimitsImplBase {
    private final StateAccess<CoordinationRequest> access;

    public RateLimitsService(ProtocolContext context) {
        this.access = context.access(CoordinationModule.MACHINE);
    }

    @Override
    public void take(TakePermitsRequest request, StreamObserver<TakePermitsResponse> call) {
        long burst = request.getBurst() == 0 ? request.getPermits() : request.getBurst();
        var take = new CoordinationRequest.TakePermits(
                Bytes.utf8(request.getName()),
                new CoordinationRequest.Rate(request.getPermits(), request.getPeriodMillis(), burst),
                request.getWanted());
        respond(
                call,
                () -> access.write(currentCaller(), take, CoordinationResponse.PermitsTaken.class)
                        .thenApply(taken -> TakePermitsResponse.newBuilder()
                                .setGranted(taken.granted())
                                .setWaitMillis(taken.waitMillis())
                                .build()));
    }
}
