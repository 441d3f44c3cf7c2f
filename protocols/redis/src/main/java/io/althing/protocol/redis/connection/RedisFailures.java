package io.althing.protocol.redis.connection;

import io.althing.feature.redis.state.command.RedisReplies;
import io.althing.feature.redis.state.reply.RedisReply;
import io.althing.platform.grpc.GrpcErrors;
import io.althing.store.command.CommandResult;
import io.grpc.StatusRuntimeException;
import java.util.List;

/// Spells the failures of the platform as Redis' errors.
final class RedisFailures {
    static final String NO_LOGIN = "NOAUTH Authentication required.";

    private RedisFailures() {}

    static boolean isUnavailable(Throwable failure) {
        return GrpcErrors.isOverloaded(GrpcErrors.of(failure))
                || List.of(io.grpc.Status.Code.UNAVAILABLE, io.grpc.Status.Code.DEADLINE_EXCEEDED)
                        .contains(GrpcErrors.of(failure).getStatus().getCode());
    }

    /// @param isWrite whether the request may have reached the log
    static RedisReply replyTo(Throwable failure, boolean isWrite) {
        StatusRuntimeException error = GrpcErrors.of(failure);
        String text = GrpcErrors.plainText(error).replaceFirst("^althing: ", "");
        if (isUnavailable(error)) {
            // Clients repeat a command after TRYAGAIN, so that code is only for commands without an effect.
            return RedisReplies.failure(
                    !isWrite || GrpcErrors.isNotExecuted(error)
                            ? "TRYAGAIN " + text
                            : "ERR the command may or may not take effect: " + text);
        }
        boolean isFull = GrpcErrors.reason(error).equals(CommandResult.Failure.STORED_BYTES_LIMIT.name())
                || error.getStatus()
                        .toString()
                        .equals(GrpcErrors.of(CommandResult.Failure.NO_SPACE)
                                .getStatus()
                                .toString());
        return RedisReplies.failure(
                switch (error.getStatus().getCode()) {
                    case PERMISSION_DENIED -> "NOPERM the permissions of this user have just changed: try again";
                    case UNAUTHENTICATED -> NO_LOGIN;
                    default ->
                        GrpcErrors.USER_EMPTY.equals(error.getStatus().getDescription())
                                ? NO_LOGIN
                                : (isFull ? "OOM " : "ERR ") + text;
                });
    }
}
