package io.althing.feature.coordination.service;

import io.althing.api.v1.ReserveWorkerRequest;
import io.althing.api.v1.TakeWorkerRequest;
import io.althing.api.v1.WorkerNumbersGrpc;
import io.althing.api.v1.WorkerResponse;
import io.althing.feature.coordination.state.CoordinationRequest;
import io.althing.feature.coordination.state.CoordinationResponse;
import io.althing.node.Member;
import io.althing.platform.authentication.AuthenticationInterceptor;
import io.althing.platform.grpc.UnaryResponses;
import io.althing.store.data.Bytes;
import io.grpc.stub.StreamObserver;

/// althing.v1.WorkerNumbers.
public final class WorkerNumbersService extends WorkerNumbersGrpc.WorkerNumbersImplBase {
    private final CoordinationCalls calls;

    public WorkerNumbersService(Member member) {
        this.calls = new CoordinationCalls(member);
    }

    @Override
    public void take(TakeWorkerRequest request, StreamObserver<WorkerResponse> call) {
        calls.checked(
                call,
                () -> submit(
                        call,
                        new CoordinationRequest.AcquireWorkerNumber(
                                ResourceMessages.ownerId(request.getClaimant()),
                                Bytes.utf8(request.getPool()),
                                request.getLimit())));
    }

    @Override
    public void reserve(ReserveWorkerRequest request, StreamObserver<WorkerResponse> call) {
        calls.checked(
                call,
                () -> submit(
                        call,
                        new CoordinationRequest.RenewWorkerNumber(
                                ResourceMessages.ownerId(request.getClaimant()),
                                Bytes.utf8(request.getPool()),
                                request.getNumber(),
                                request.getUntilMillis(),
                                request.getGiveBack())));
    }

    private void submit(StreamObserver<WorkerResponse> call, CoordinationRequest request) {
        calls.submit(AuthenticationInterceptor.currentCaller(), request, call, (result, revision) -> {
            CoordinationResponse.WorkerNumberGranted granted = (CoordinationResponse.WorkerNumberGranted) result;
            UnaryResponses.complete(
                    call,
                    WorkerResponse.newBuilder()
                            .setNumber(granted.number())
                            .setReservedMillis(granted.reservedMillis())
                            .setRevision(revision)
                            .build());
        });
    }
}
