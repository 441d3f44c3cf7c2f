package io.althing.platform.grpc;

import io.althing.node.Member;
import io.althing.node.Outcome;
import io.althing.platform.error.ErrorKind;
import io.althing.platform.error.RequestErrors;
import io.althing.platform.error.RequestException;
import io.althing.platform.state.Refusal;
import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import io.althing.store.command.ModuleRejection;
import io.althing.store.command.ModuleResponse;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/// Sends requests to state machine modules.
public final class ModuleRequests {
    private ModuleRequests() {}

    /// Returns the result of a request. It fails with a [RequestException].
    ///
    /// @param result makes it from the module's response, or throws a [RequestException]; see
    ///     [#unexpected] for responses that are not the module's own
    public static <T> CompletableFuture<T> send(Member member, Command command, Function<ModuleResponse, T> result) {
        return sendForResult(member, command, applied -> result.apply(applied.response()));
    }

    /// Returns the response of a state machine. It fails with a [RequestException], also for a
    /// [Refusal].
    public static CompletableFuture<ModuleResponse> send(Member member, Command command) {
        return send(member, command, ModuleRequests::accepted);
    }

    /// Like [#send], for a result that also needs the revision after the request.
    public static <T> CompletableFuture<T> sendForResult(
            Member member, Command command, Function<CommandResult.ModuleResult, T> result) {
        var future = new CompletableFuture<T>();
        member.write(command, outcome -> {
            try {
                future.complete(result.apply(resultOf(outcome)));
            } catch (RuntimeException e) {
                // This is the thread that applies the log, where an exception would stop the member.
                future.completeExceptionally(RequestErrors.of(e));
            }
        });
        return future;
    }

    /// Returns a response, such as one from the result of a batch.
    ///
    /// @throws RequestException if it is a [Refusal], or a rejection by the store
    public static ModuleResponse accepted(ModuleResponse response) {
        return switch (response) {
            case Refusal refusal -> throw RequestErrors.of(refusal);
            case ModuleRejection rejection -> throw unexpected(rejection);
            default -> response;
        };
    }

    private static CommandResult.ModuleResult resultOf(Outcome<CommandResult> outcome) {
        return switch (outcome) {
            case Outcome.Answered<CommandResult>(CommandResult.ModuleResult result) -> result;
            case Outcome.Answered<CommandResult>(CommandResult.Failed(var _, var failure)) ->
                throw RequestErrors.of(failure);
            case Outcome.Answered<CommandResult>(var other) ->
                throw new RequestException(ErrorKind.INTERNAL, "not a result of a module: " + other);
            case Outcome.Unavailable<CommandResult> unavailable -> throw RequestErrors.of(unavailable);
        };
    }

    /// The error for a response of the store itself, such as for a module that a member lacks.
    public static RequestException unexpected(ModuleResponse response) {
        String text = response instanceof ModuleRejection(var reason) ? reason : response.toString();
        return new RequestException(ErrorKind.FAILED_PRECONDITION, text);
    }
}
