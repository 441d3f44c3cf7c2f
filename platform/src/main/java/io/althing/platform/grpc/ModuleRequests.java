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

/// Proposes commands to state machine modules, which hold the replicated state of features, and
/// turns their outcomes into futures. Features normally use `StateAccess`, which is built on this
/// class.
public final class ModuleRequests {
    private ModuleRequests() {}

    /// Proposes a command, and converts the module's response. The future fails with a
    /// [RequestException].
    ///
    /// @param result converts the response, or throws a [RequestException]. For a response that it
    ///     does not know, it should throw [#unexpected]
    public static <T> CompletableFuture<T> send(Member member, Command command, Function<ModuleResponse, T> result) {
        return sendForResult(member, command, applied -> result.apply(applied.response()));
    }

    /// Proposes a command, and returns the module's response. The future fails with a
    /// [RequestException], also if the response is a [Refusal].
    public static CompletableFuture<ModuleResponse> send(Member member, Command command) {
        return send(member, command, ModuleRequests::accepted);
    }

    /// Works like [#send], but passes `result` the revision after the command as well as the
    /// response.
    public static <T> CompletableFuture<T> sendForResult(
            Member member, Command command, Function<CommandResult.ModuleResult, T> result) {
        var future = new CompletableFuture<T>();
        member.write(command, outcome -> {
            try {
                future.complete(result.apply(resultOf(outcome)));
            } catch (RuntimeException e) {
                // Never let an exception escape: on this thread, which applies the log, it would stop the member.
                future.completeExceptionally(RequestErrors.of(e));
            }
        });
        return future;
    }

    /// Returns `response` if it reports success. Use this for responses that were not checked yet,
    /// such as those inside the result of a batch.
    ///
    /// @throws RequestException if the response is a [Refusal], or a rejection by the store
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
                throw ErrorKind.INTERNAL.because("not a result of a module: " + other);
            case Outcome.Unavailable<CommandResult> unavailable -> throw RequestErrors.of(unavailable);
        };
    }

    /// Returns the error for a response that came from the store rather than from the module, for
    /// example because a member lacks the module.
    public static RequestException unexpected(ModuleResponse response) {
        String text = response instanceof ModuleRejection(var reason) ? reason : response.toString();
        return ErrorKind.FAILED_PRECONDITION.because(text);
    }
}
