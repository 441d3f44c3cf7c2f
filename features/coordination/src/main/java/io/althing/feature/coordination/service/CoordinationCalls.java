package io.althing.feature.coordination.service;

import io.althing.feature.coordination.state.CoordinationCodec;
import io.althing.feature.coordination.state.CoordinationRequest;
import io.althing.feature.coordination.state.CoordinationResponse;
import io.althing.feature.coordination.state.InvalidArgumentException;
import io.althing.node.Member;
import io.althing.node.Outcome;
import io.althing.platform.grpc.UnaryResponses;
import io.althing.store.StoreView;
import io.althing.store.auth.Caller;
import io.althing.store.cluster.AuditAction;
import io.althing.store.command.CommandResult;
import io.grpc.stub.StreamObserver;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Executes requests to the coordination state machine on behalf of callers.
final class CoordinationCalls {
    interface ResultHandler {
        /// @param result never a rejection
        void handle(CoordinationResponse result, long revision);
    }

    private final Member member;

    CoordinationCalls(Member member) {
        this.member = member;
    }

    /// Executes a request and passes on its result. A rejection ends the call with an error
    /// instead.
    void submit(Caller caller, CoordinationRequest request, StreamObserver<?> call, ResultHandler handler) {
        submit(caller, request, null, call, handler);
    }

    /// @param auditAction recorded in the audit log; null for none
    void submit(
            Caller caller,
            CoordinationRequest request,
            @Nullable AuditAction auditAction,
            StreamObserver<?> call,
            ResultHandler handler) {
        member.write(CoordinationCodec.toCommand(request).onBehalfOf(caller, auditAction), replyTo(call, handler));
    }

    /// As [#submit], for a request that only joins a long queue; see [Member#writeDeferred].
    void submitQueued(Caller caller, CoordinationRequest request, StreamObserver<?> call, ResultHandler handler) {
        member.writeDeferred(CoordinationCodec.toCommand(request).onBehalfOf(caller), replyTo(call, handler));
    }

    private static Consumer<Outcome<CommandResult>> replyTo(StreamObserver<?> call, ResultHandler handler) {
        return UnaryResponses.onSuccess(call, commandResult -> {
            CommandResult.ModuleResult moduleResult = (CommandResult.ModuleResult) commandResult;
            CoordinationResponse result = (CoordinationResponse) moduleResult.response();
            if (result instanceof CoordinationResponse.Rejected rejected) {
                call.onError(CoordinationErrors.of(rejected));
            } else {
                handler.handle(result, moduleResult.revision());
            }
        });
    }

    /// Runs a request handler. An invalid request ends the call with an error.
    void checked(StreamObserver<?> call, Runnable request) {
        UnaryResponses.checked(call, () -> {
            try {
                request.run();
            } catch (InvalidArgumentException e) {
                throw CoordinationErrors.of(e);
            }
        });
    }

    /// Responds from the state, once everything that was committed before the call is applied.
    <A> void respondLinearizable(StreamObserver<A> call, Function<StoreView, A> response) {
        UnaryResponses.respondLinearizable(member, call, store -> {
            try {
                return response.apply(store);
            } catch (InvalidArgumentException e) {
                throw CoordinationErrors.of(e);
            }
        });
    }
}
