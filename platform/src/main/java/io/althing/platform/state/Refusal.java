package io.althing.platform.state;

import io.althing.store.command.ModuleResponse;

/// The response with which a feature refuses a request. A refused request has changed nothing. Each
/// protocol translates the refusal into its own error format.
///
/// @param message the text for people: the cause and the next step
public record Refusal(Reason reason, String message) implements ModuleResponse {
    /// The machine-readable cause of a refusal. A feature lists its own reasons in an enum that
    /// implements this interface. Where no specific reason is needed, use a [Kind].
    public interface Reason {
        Kind kind();

        /// Returns the name that clients see, such as `NO_SUCH_TOPIC`.
        String name();

        /// Creates the exception to throw in order to refuse a request for this reason.
        default RefusalException because(String message) {
            return new RefusalException(new Refusal(this, message));
        }
    }

    /// The category of a refusal, which tells a client how to react. The names and meanings are
    /// those of gRPC's status codes.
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
