package io.althing.platform.grpc;

import io.althing.node.Member;
import io.althing.node.Outcome;
import io.althing.platform.concurrent.Background;
import io.althing.platform.error.RequestErrors;
import io.althing.platform.error.RequestException;
import io.althing.platform.state.RefusalException;
import io.althing.store.StoreView;
import io.althing.store.auth.Caller;
import io.althing.store.command.CommandResult;
import io.althing.store.command.MemoryBudget;
import io.althing.store.engine.EngineClosedException;
import io.althing.store.memory.MemoryLease;
import io.althing.store.memory.MemoryPool;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/// Helpers that complete a unary gRPC call with a response or with the right error.
public final class UnaryResponses {
    private UnaryResponses() {}

    /// Returns a callback to pass to [Member#write]. When the write has succeeded, the callback
    /// sends the response of the gRPC call. When the write has failed, it sends the error.
    ///
    /// @param type the class of the result that a successful write returns
    /// @param answer converts that result into the response
    public static <R extends CommandResult, A> Consumer<Outcome<CommandResult>> respondWith(
            StreamObserver<A> call, Class<R> type, Function<R, A> answer) {
        return onSuccess(
                call, commandResult -> checked(call, () -> complete(call, answer.apply(type.cast(commandResult)))));
    }

    /// Returns a callback for a write that passes a successful result to `next`, and otherwise
    /// fails the call.
    public static Consumer<Outcome<CommandResult>> onSuccess(StreamObserver<?> call, Consumer<CommandResult> next) {
        return outcome -> {
            switch (outcome) {
                case Outcome.Answered<CommandResult>(CommandResult.Failed failed) ->
                    call.onError(RequestErrors.of(failed.failure()));
                case Outcome.Answered<CommandResult>(var commandResult) -> next.accept(commandResult);
                case Outcome.Unavailable<CommandResult> unavailable -> call.onError(RequestErrors.of(unavailable));
            }
        };
    }

    /// Waits until this member has applied everything that was committed before, and then responds
    /// with `answer` applied to the store. This is a linearizable read.
    public static <A> void respondLinearizable(Member member, StreamObserver<A> call, Function<StoreView, A> answer) {
        whenLinearizable(member, call, store -> complete(call, answer.apply(store)));
    }

    /// Calls `next` once this member has applied everything that was committed before. If the
    /// cluster is unavailable, fails the call instead.
    public static void whenLinearizable(Member member, StreamObserver<?> call, Consumer<StoreView> next) {
        member.awaitLinearizable(outcome -> {
            switch (outcome) {
                case Outcome.Answered<StoreView>(var store) -> checked(call, () -> next.accept(store));
                case Outcome.Unavailable<StoreView> unavailable -> call.onError(RequestErrors.explained(unavailable));
            }
        });
    }

    /// Calls `next` with a state that has the latest users. While a command blocks a majority of
    /// the members, that is the local state. An operator must log in then to skip the command.
    public static void withLatestUsers(Member member, StreamObserver<?> call, Consumer<StoreView> next) {
        if (member.condition().apply().isMajorityBlocked) {
            checked(call, () -> next.accept(member.store()));
        } else {
            whenLinearizable(member, call, next);
        }
    }

    public static <A> void complete(StreamObserver<A> call, A answer) {
        call.onNext(answer);
        call.onCompleted();
    }

    /// Runs `request`. If it throws a [RefusalException] or a [RequestException], if a lease refuses
    /// memory, or if the store was closed or the call cancelled, fails the call with that error.
    public static void checked(StreamObserver<?> call, Runnable request) {
        try {
            request.run();
        } catch (StatusRuntimeException cancelled) {
            // gRPC throws this when a service writes to a stream that its client has cancelled.
            call.onError(cancelled);
        } catch (RefusalException | RequestException | MemoryBudget.Refused | EngineClosedException e) {
            call.onError(RequestErrors.of(e));
        }
    }

    /// Starts an asynchronous request, and completes the call with its result or its error.
    public static <T> void respond(StreamObserver<T> call, Supplier<CompletableFuture<T>> request) {
        CompletableFuture<T> result;
        try {
            result = request.get();
        } catch (IllegalArgumentException | RefusalException | RequestException | EngineClosedException e) {
            call.onError(RequestErrors.of(e));
            return;
        }
        Background.logFailure(result.whenComplete((response, failure) -> {
            if (failure == null) {
                complete(call, response);
            } else {
                call.onError(RequestErrors.of(failure));
            }
        }));
    }

    /// Opens a lease for a response, which closes itself when the gRPC call ends. Call this
    /// before the handler returns. It replaces the call's handlers for cancel and close.
    public static MemoryLease lease(MemoryPool pool, Caller caller, StreamObserver<?> call) {
        MemoryLease lease = pool.open(caller);
        ServerCallStreamObserver<?> served = (ServerCallStreamObserver<?>) call;
        served.setOnCancelHandler(lease::close);
        served.setOnCloseHandler(lease::close);
        return lease;
    }
}
