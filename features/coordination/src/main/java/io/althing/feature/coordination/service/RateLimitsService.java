package io.althing.feature.coordination.service;

import io.althing.api.v1.RateLimitsGrpc;
import io.althing.api.v1.TakePermitsRequest;
import io.althing.api.v1.TakePermitsResponse;
import io.althing.feature.coordination.state.CoordinationRequest;
import io.althing.feature.coordination.state.CoordinationResponse;
import io.althing.node.Member;
import io.althing.platform.authentication.AuthenticationInterceptor;
import io.althing.platform.grpc.UnaryResponses;
import io.althing.store.data.Bytes;
import io.grpc.stub.StreamObserver;
import java.time.InstantSource;

/// althing.v1.RateLimits.
public final class RateLimitsService extends RateLimitsGrpc.RateLimitsImplBase {
    private final CoordinationCalls calls;
    private final InstantSource clock;

    public RateLimitsService(Member member, InstantSource clock) {
        this.calls = new CoordinationCalls(member);
        this.clock = clock;
    }

    @Override
    public void take(TakePermitsRequest request, StreamObserver<TakePermitsResponse> call) {
        calls.checked(call, () -> {
            long burst = request.getBurst() == 0 ? request.getPermits() : request.getBurst();
            CoordinationRequest.TakePermits take = new CoordinationRequest.TakePermits(
                    Bytes.utf8(request.getName()),
                    new CoordinationRequest.Rate(request.getPermits(), request.getPeriodMillis(), burst),
                    request.getWanted(),
                    clock.millis());
            calls.submit(AuthenticationInterceptor.currentCaller(), take, call, (result, revision) -> {
                CoordinationResponse.PermitsTaken taken = (CoordinationResponse.PermitsTaken) result;
                UnaryResponses.complete(
                        call,
                        TakePermitsResponse.newBuilder()
                                .setGranted(taken.granted())
                                .setWaitMillis(taken.waitMillis())
                                .build());
            });
        });
    }
}
