package io.althing.feature.coordination.service;

import static io.althing.platform.authentication.AuthenticationInterceptor.currentCaller;
import static io.althing.platform.grpc.UnaryResponses.respond;

import io.althing.api.v1.ReserveWorkerRequest;
import io.althing.api.v1.TakeWorkerRequest;
import io.althing.api.v1.WorkerNumbersGrpc;
import io.althing.api.v1.WorkerResponse;
import io.althing.feature.coordination.state.CoordinationModule;
import io.althing.feature.coordination.state.CoordinationRequest;
import io.althing.feature.coordination.state.CoordinationResponse.WorkerNumberGranted;
import io.althing.platform.ProtocolContext;
import io.althing.platform.read.StateAccess;
import io.althing.store.data.Bytes;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.CompletableFuture;

/// Implements the gRPC service `althing.v1.WorkerNumbers`, which assigns unique numbers to the
/// generators of ids.
public final class WorkerNumbersService extends WorkerNumbersGrpc.WorkerNumbersImplBase {
    private final StateAccess<CoordinationRequest> access;

    public WorkerNumbersService(ProtocolContext context) {
        this.access = context.access(CoordinationModule.MACHINE);
    }

    @Override
    public void take(TakeWorkerRequest request, StreamObserver<WorkerResponse> call) {
        var acquire = new CoordinationRequest.AcquireWorkerNumber(
                ResourceMessages.ownerId(request.getClaimant()), Bytes.utf8(request.getPool()), request.getLimit());
        respond(call, () -> write(acquire));
    }

    @Override
    public void reserve(ReserveWorkerRequest request, StreamObserver<WorkerResponse> call) {
        var renew = new CoordinationRequest.RenewWorkerNumber(
                ResourceMessages.ownerId(request.getClaimant()),
                Bytes.utf8(request.getPool()),
                request.getNumber(),
                request.getUntilMillis(),
                request.getGiveBack());
        respond(call, () -> write(renew));
    }

    private CompletableFuture<WorkerResponse> write(CoordinationRequest request) {
        return access.write(
                currentCaller(),
                request,
                WorkerNumberGranted.class,
                (granted, revision) -> WorkerResponse.newBuilder()
                        .setNumber(granted.number())
                        .setReservedMillis(granted.reservedMillis())
                        .setRevision(revision)
                        .build());
    }
}
