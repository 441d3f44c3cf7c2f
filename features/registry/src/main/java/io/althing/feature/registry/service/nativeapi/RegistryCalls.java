package io.althing.feature.registry.service.nativeapi;

import io.althing.feature.registry.state.RegistryOperation;
import io.althing.feature.registry.state.RegistryRequest;
import io.althing.feature.registry.state.RegistryResponse;
import io.althing.node.Member;
import io.althing.platform.grpc.UnaryResponses;
import io.althing.store.auth.Caller;
import io.althing.store.command.CommandResult;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.function.LongConsumer;
import java.util.function.Predicate;

/// Executes requests to the registry on behalf of callers.
final class RegistryCalls {
    private final Member member;

    RegistryCalls(Member member) {
        this.member = member;
    }

    /// Runs a request handler. An invalid request ends the call with an error.
    void checked(StreamObserver<?> call, Runnable request) {
        UnaryResponses.checked(call, request);
    }

    /// @param done receives the revision; a refusal ends the call with an error instead
    void submit(Caller caller, RegistryOperation operation, StreamObserver<?> call, LongConsumer done) {
        submit(caller, List.of(operation), call, done, _ -> false);
    }

    /// @param isHandled whether it takes care of a refusal by itself
    void submit(
            Caller caller,
            List<RegistryOperation> operations,
            StreamObserver<?> call,
            LongConsumer done,
            Predicate<RegistryResponse.Refused> isHandled) {
        member.write(
                new RegistryRequest(operations).command().onBehalfOf(caller),
                UnaryResponses.onSuccess(call, commandResult -> {
                    switch (((CommandResult.ModuleResult) commandResult).response()) {
                        case RegistryResponse.Done(var revision) -> done.accept(revision);
                        case RegistryResponse.Refused refused -> {
                            if (!isHandled.test(refused)) {
                                call.onError(RegistryErrors.of(refused));
                            }
                        }
                        // The store refused it, such as for a module that a member lacks.
                        case Object other ->
                            call.onError(Status.FAILED_PRECONDITION
                                    .withDescription(other.toString())
                                    .asRuntimeException());
                    }
                }));
    }
}
