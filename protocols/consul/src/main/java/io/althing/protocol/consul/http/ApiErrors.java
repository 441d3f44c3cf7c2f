package io.althing.protocol.consul.http;

import io.althing.api.mapping.StageFailures;
import io.althing.node.Outcome;
import io.althing.platform.error.RequestErrors;
import io.althing.platform.error.RequestException;
import io.althing.store.command.CommandResult;
import io.althing.store.command.CommandResult.Failure;
import io.althing.store.command.ModuleRejection;

/// Translates failures of the member into Consul's HTTP statuses. Consul's clients retry a request
/// only after the status 500.
final class ApiErrors {
    private ApiErrors() {}

    /// Returns the value of an outcome.
    ///
    /// @throws ApiException if the member could not answer
    static <T> T valueOf(Outcome<T> outcome) {
        return switch (outcome) {
            case Outcome.Answered<T>(var value) -> value;
            case Outcome.Unavailable<T> failure -> throw of(failure);
        };
    }

    /// Returns the result of a command.
    ///
    /// @throws ApiException if the command failed, or its outcome is unknown
    static CommandResult resultOf(Outcome<CommandResult> outcome) {
        return switch (valueOf(outcome)) {
            case CommandResult.Failed(var _, var failure) -> throw of(failure);
            case CommandResult.Batch batch
            when batch.isRefusal() && batch.commandResults().getFirst() instanceof CommandResult.Failed failed ->
                throw of(failed.failure());
            case CommandResult.ModuleResult(var _, ModuleRejection(var text)) -> throw new ApiException(500, text);
            case CommandResult result -> result;
        };
    }

    private static ApiException of(Outcome.Unavailable<?> failure) {
        return failure.explanation().isEmpty() ? of(failure.reason()) : new ApiException(500, failure.explanation());
    }

    static ApiException of(Outcome.Reason reason) {
        return switch (reason) {
            case NO_LEADER, LEADER_CHANGED -> new ApiException(500, "No cluster leader");
            case TIMED_OUT ->
                new ApiException(500, "the cluster did not respond in time; the change may or may not take effect");
            case OVERLOADED -> ApiException.overloaded();
            case TOO_LARGE -> new ApiException(413, "the request is too large for one entry of the log");
            case NOT_PRIMARY -> of(RequestErrors.of(reason));
            case STOPPED -> new ApiException(500, "the server is stopping: try another one");
            case NOT_ENOUGH_STARTED, UNHEALTHY, NOT_A_LEARNER, LEARNER_NOT_READY ->
                new ApiException(500, "refused: " + reason);
        };
    }

    /// Translates the error of a read.
    static ApiException of(RequestException error) {
        String text = RequestErrors.plainText(error);
        return switch (error.kind()) {
            case UNAVAILABLE ->
                RequestErrors.isNotPrimary(error) ? new ApiException(500, text) : of(Outcome.Reason.NO_LEADER);
            case RESOURCE_EXHAUSTED -> new ApiException(429, text);
            case UNAUTHENTICATED, PERMISSION_DENIED -> ApiException.permissionDenied();
            case INVALID_ARGUMENT -> ApiException.badRequest(text);
            default -> new ApiException(500, text);
        };
    }

    static ApiException of(Failure failure) {
        return switch (failure) {
            case UNAUTHENTICATED, PERMISSION_DENIED -> ApiException.permissionDenied();
            case STORED_BYTES_LIMIT -> new ApiException(429, RequestErrors.STORED_BYTES_LIMIT);
            case READ_ONLY -> new ApiException(500, RequestErrors.READ_ONLY);
            case TOO_MANY_LEASES, NOT_PRIMARY -> of(RequestErrors.of(failure));
            case FEATURE_FULL -> new ApiException(429, RequestErrors.FEATURE_FULL);
            case NO_SPACE -> new ApiException(500, "the database is full: delete data, or raise its quota");
            case INTERNAL_ERROR -> new ApiException(500, RequestErrors.APPLY_FAILED);
            case STEP_LIMIT, READ_LIMIT, WRITE_LIMIT, LEASE_FULL -> new ApiException(413, failure.budgetText());
            case ENTRY_FULL -> new ApiException(429, failure.budgetText());
            default -> new ApiException(500, "refused: " + failure);
        };
    }

    /// Returns the error for the failure of a read, which may itself have thrown an [ApiException].
    static ApiException ofRead(Throwable failure) {
        Throwable cause = StageFailures.cause(failure);
        return cause instanceof ApiException error ? error : of(RequestErrors.of(failure));
    }
}
