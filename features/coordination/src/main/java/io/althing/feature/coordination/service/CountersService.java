package io.althing.feature.coordination.service;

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
import io.althing.feature.coordination.state.CoordinationKeys;
import io.althing.feature.coordination.state.CoordinationModule;
import io.althing.feature.coordination.state.CoordinationQueries;
import io.althing.feature.coordination.state.CoordinationRequest;
import io.althing.feature.coordination.state.CoordinationResponse;
import io.althing.feature.coordination.state.InvalidArgumentException;
import io.althing.node.Member;
import io.althing.platform.activity.RevisionTimes;
import io.althing.platform.authentication.AuthenticationInterceptor;
import io.althing.platform.grpc.GrpcErrors;
import io.althing.platform.grpc.RequiredField;
import io.althing.platform.grpc.UnaryResponses;
import io.althing.platform.waiting.WaitingCalls;
import io.althing.store.auth.Caller;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.grpc.stub.StreamObserver;

/// althing.v1.Counters.
public final class CountersService extends CountersGrpc.CountersImplBase {
    private final Member member;
    private final RevisionTimes times;
    private final CoordinationCalls calls;
    private final WaitingCalls waitingCalls;

    public CountersService(Member member, RevisionTimes times, WaitingCalls waitingCalls) {
        this.member = member;
        this.times = times;
        this.calls = new CoordinationCalls(member);
        this.waitingCalls = waitingCalls;
    }

    @Override
    public void change(ChangeCounterRequest request, StreamObserver<ChangeCounterResponse> call) {
        Caller caller = AuthenticationInterceptor.currentCaller();
        calls.checked(call, () -> {
            RequiredField.check(request.hasChange(), "change", "ADD, SET, COMPARE_AND_SET or COUNT_DOWN");
            CoordinationRequest.ChangeCounter counterChange = new CoordinationRequest.ChangeCounter(
                    Bytes.utf8(request.getName()),
                    request.getRequest(),
                    change(request.getChange()),
                    request.getOperand(),
                    request.getExpected());
            calls.submit(caller, counterChange, call, (result, revision) -> {
                CoordinationResponse.CounterChanged changed = (CoordinationResponse.CounterChanged) result;
                UnaryResponses.complete(
                        call,
                        ChangeCounterResponse.newBuilder()
                                .setBefore(changed.before())
                                .setAfter(changed.after())
                                .setChanged(changed.isDone())
                                .setRevision(revision)
                                .build());
            });
        });
    }

    private static CoordinationRequest.CounterChange change(CounterChange change) {
        return switch (change) {
            case ADD -> CoordinationRequest.CounterChange.ADD;
            case SET -> CoordinationRequest.CounterChange.SET;
            case COMPARE_AND_SET -> CoordinationRequest.CounterChange.COMPARE_AND_SET;
            case COUNT_DOWN -> CoordinationRequest.CounterChange.COUNT_DOWN;
            case UNRECOGNIZED -> throw InvalidArgumentException.because("unknown kind of change: upgrade the server");
        };
    }

    @Override
    public void get(GetCounterRequest request, StreamObserver<GetCounterResponse> call) {
        Caller caller = AuthenticationInterceptor.currentCaller();
        calls.checked(call, () -> {
            Bytes name = ResourceMessages.name(request.getName());
            UnaryResponses.respondLinearizable(member, call, store -> {
                GrpcErrors.throwIfFailed(store.authorizer().checkRead(caller, KeyRange.single(name)));
                var keys = store.keys(CoordinationModule.NUMBER);
                return GetCounterResponse.newBuilder()
                        .setNumber(new CoordinationQueries(keys).counter(name))
                        .setRevision(keys.revision())
                        .build();
            });
        });
    }

    @Override
    public void list(ListCountersRequest request, StreamObserver<ListCountersResponse> call) {
        Caller caller = AuthenticationInterceptor.currentCaller();
        calls.checked(
                call,
                () -> calls.respondLinearizable(
                        call, store -> new ListResponses(store, caller, times).counters(request)));
    }

    @Override
    public void await(AwaitCounterRequest request, StreamObserver<AwaitCounterResponse> call) {
        Caller caller = AuthenticationInterceptor.currentCaller();
        calls.checked(call, () -> {
            Bytes name = ResourceMessages.name(request.getName());
            var conditionCall = new ConditionCall<>(
                    member,
                    waitingCalls,
                    KeyRange.single(CoordinationKeys.count(name)),
                    keys -> new CoordinationQueries(keys).counter(name) <= request.getAtMost(),
                    keys -> {
                        long number = new CoordinationQueries(keys).counter(name);
                        return AwaitCounterResponse.newBuilder()
                                .setReached(number <= request.getAtMost())
                                .setNumber(number)
                                .setRevision(keys.revision())
                                .build();
                    },
                    call);
            UnaryResponses.whenLinearizable(member, call, store -> {
                GrpcErrors.throwIfFailed(store.authorizer().checkRead(caller, KeyRange.single(name)));
                conditionCall.start(request.getWaitMillis());
            });
        });
    }
}
