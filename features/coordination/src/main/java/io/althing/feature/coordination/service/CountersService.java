package io.althing.feature.coordination.service;

import static io.althing.feature.coordination.state.CoordinationTables.COUNTERS;
import static io.althing.platform.authentication.AuthenticationInterceptor.currentCaller;
import static io.althing.platform.grpc.UnaryResponses.respond;

import io.althing.api.v1.AwaitCounterRequest;
import io.althing.api.v1.AwaitCounterResponse;
import io.althing.api.v1.ChangeCounterRequest;
import io.althing.api.v1.ChangeCounterResponse;
import io.althing.api.v1.CounterChange;
import io.althing.api.v1.CountersGrpc;
import io.althing.api.v1.GetCounterRequest;
import io.althing.api.v1.GetCounterResponse;
import io.althing.api.v1.ListCountersRequest;
import io.althing.api.v1.ListCountersResponse;
import io.althing.feature.coordination.state.CoordinationModule;
import io.althing.feature.coordination.state.CoordinationQueries;
import io.althing.feature.coordination.state.CoordinationReason;
import io.althing.feature.coordination.state.CoordinationRequest;
import io.althing.feature.coordination.state.CoordinationResponse;
import io.althing.platform.ProtocolContext;
import io.althing.platform.grpc.RequiredField;
import io.althing.platform.grpc.UnaryResponses;
import io.althing.platform.read.ReadPermission;
import io.althing.platform.read.StateAccess;
import io.althing.store.auth.PermissionSpace;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.module.KeyspaceView;
import io.grpc.stub.StreamObserver;
import java.util.function.Function;

/// Implements the gRPC service `althing.v1.Counters`, which changes, reads and lists counters, and
/// waits for their values.
public final class CountersService extends CountersGrpc.CountersImplBase {
    private final ProtocolContext context;
    private final StateAccess<CoordinationRequest> access;

    public CountersService(ProtocolContext context) {
        this.context = context;
        this.access = context.access(CoordinationModule.MACHINE);
    }

    @Override
    public void change(ChangeCounterRequest request, StreamObserver<ChangeCounterResponse> call) {
        respond(call, () -> {
            RequiredField.check(request.hasChange(), "change", "ADD, SET, COMPARE_AND_SET or COUNT_DOWN");
            var change = new CoordinationRequest.ChangeCounter(
                    Bytes.utf8(request.getName()),
                    request.getRequest(),
                    change(request.getChange()),
                    request.getOperand(),
                    request.getExpected());
            return access.write(
                    currentCaller(), change, CoordinationResponse.CounterChanged.class, CountersService::response);
        });
    }

    private static CoordinationRequest.CounterChange change(CounterChange change) {
        return switch (change) {
            case ADVANCE -> CoordinationRequest.CounterChange.ADVANCE;
            case ADD -> CoordinationRequest.CounterChange.ADD;
            case SET -> CoordinationRequest.CounterChange.SET;
            case COMPARE_AND_SET -> CoordinationRequest.CounterChange.COMPARE_AND_SET;
            case COUNT_DOWN -> CoordinationRequest.CounterChange.COUNT_DOWN;
            case UNRECOGNIZED -> throw CoordinationReason.INVALID.because("unknown kind of change: upgrade the server");
        };
    }

    private static ChangeCounterResponse response(CoordinationResponse.CounterChanged changed, long revision) {
        return ChangeCounterResponse.newBuilder()
                .setBefore(changed.before())
                .setAfter(changed.after())
                .setChanged(changed.isDone())
                .setRevision(revision)
                .build();
    }

    @Override
    public void get(GetCounterRequest request, StreamObserver<GetCounterResponse> call) {
        respond(call, () -> {
            Bytes name = ResourceMessages.name(request.getName());
            return access.read(
                    currentCaller(),
                    ReadPermission.of(PermissionSpace.COORDINATION, name),
                    keys -> GetCounterResponse.newBuilder()
                            .setNumber(new CoordinationQueries(keys).counter(name))
                            .setRevision(keys.revision())
                            .build());
        });
    }

    @Override
    public void list(ListCountersRequest request, StreamObserver<ListCountersResponse> call) {
        ListResponses.serve(context, call, lists -> lists.counters(request));
    }

    @Override
    public void await(AwaitCounterRequest request, StreamObserver<AwaitCounterResponse> call) {
        UnaryResponses.checked(call, () -> {
            Bytes name = ResourceMessages.name(request.getName());
            Function<KeyspaceView, AwaitCounterResponse> response = keys -> {
                long number = new CoordinationQueries(keys).counter(name);
                return AwaitCounterResponse.newBuilder()
                        .setReached(number <= request.getAtMost())
                        .setNumber(number)
                        .setRevision(keys.revision())
                        .build();
            };
            KeyRange counter = COUNTERS.where(name).range();
            new StateWaits(context)
                    .await(name, counter, request.getWaitMillis(), response, AwaitCounterResponse::getReached, call);
        });
    }
}
