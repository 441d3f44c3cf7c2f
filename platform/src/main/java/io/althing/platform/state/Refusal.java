package io.althing.platform.state;

import io.althing.store.command.ModuleResponse;

/// Why a feature has refused a request, which then has changed nothing. Each protocol spells it in its
/// own way.
///
/// @param message for people: the cause and the next step
public record Refusal(Reason reason, String message) implements ModuleResponse {
    /// A cause for programs. A feature lists its own in an enum; a [Kind] is a reason, too.
    public interface Reason {
        Kind kind();

        /// Returns the name that clients see, such as `NO_SUCH_TOPIC`.
        String name();

        /// Returns the exception that refuses a request for this reason.
        default RefusalException because(String message) {
            return new RefusalException(new Refusal(this, message));
        }
    }

    /// What a client can do about a refusal. Names and meanings are those of gRPC's status codes.
    public enum Kind implements Reason {
        INVALID_ARGUMENT,
        NOT_FOUND,
        ALREADY_EXISTS,
        PERMISSION_DENIED,
        RESOURCE_EXHAUSTED,
        FAILED_PRECONDITION,
        ABORTED,
        OUT_OF_RANGE;

        @Override
        public Kind kind() {
            return this;
        }
    }

    @Override
    public boolean isRefusal() {
        return true;
    }
}
