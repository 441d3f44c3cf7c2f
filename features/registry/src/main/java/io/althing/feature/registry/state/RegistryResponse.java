package io.althing.feature.registry.state;

import io.althing.platform.state.Refusal;
import io.althing.platform.state.Refusal.Kind;
import io.althing.platform.state.RefusalException;
import io.althing.store.command.ModuleResponse;

/// The result of a [RegistryRequest].
public sealed interface RegistryResponse extends ModuleResponse {
    default boolean isRefusedFor(Reason reason) {
        return this instanceof Refused refused && refused.reason == reason;
    }

    /// All operations took effect.
    ///
    /// @param revision the revision of this change, or of the latest change if the request changed
    ///     nothing
    record Done(long revision) implements RegistryResponse {}

    /// The request was rejected, and nothing took effect. Unlike a plain [Refusal], this identifies
    /// the failed operation and the name, so that a protocol can retry without that operation or
    /// word its own error.
    ///
    /// @param operation the position of the operation that failed, counted from 0
    /// @param name the name of the node, service, instance or check that caused the failure
    record Refused(Reason reason, int operation, String name) implements RegistryResponse {
        @Override
        public boolean isRefusal() {
            return true;
        }

        /// Returns the error for clients of the native API.
        public RefusalException exception() {
            return reason.because(reason.text.replace("NAME", name));
        }
    }

    enum Reason implements Refusal.Reason {
        NO_SUCH_NODE(Kind.NOT_FOUND, "there is no node NAME"),
        NO_SUCH_INSTANCE(Kind.NOT_FOUND, "there is no instance NAME"),
        NO_SUCH_CHECK(Kind.NOT_FOUND, "there is no health check NAME"),
        NO_SUCH_LEASE(Kind.NOT_FOUND, "the lease has ended: grant another one"),
        /// The record does not have the change revision that the operation expects.
        CHANGED(Kind.FAILED_PRECONDITION, "NAME was changed by another client: read it again"),
        CHECK_IS_CRITICAL(Kind.FAILED_PRECONDITION, "the health check NAME is critical"),
        /// A name is empty, is longer than 512 characters, or has control characters; or a number
        /// is out of range.
        INVALID(
                Kind.INVALID_ARGUMENT,
                "'NAME' has an invalid name or an invalid number: a name needs 1 to 512"
                        + " characters and no control characters, and ports and weights must be from 0 to 65535"),
        /// The record would take more than 64 KiB, or the request has more than
        /// [RegistryRequest#OPERATIONS_MAX] operations.
        TOO_LARGE(
                Kind.INVALID_ARGUMENT,
                "NAME is larger than 64 KiB, or the request has more than 1000 changes: send less data"),
        TOO_MANY_SPELLINGS(
                Kind.FAILED_PRECONDITION,
                RegistryRequest.SPELLINGS_MAX
                        + " services have the name NAME in other mixes of upper and lower case: use"
                        + " one of their spellings"),
        /// A limit of the cluster, or the caller's share of it, is reached. The name is the whole message.
        FULL(Kind.RESOURCE_EXHAUSTED, "NAME");

        private final Kind kind;
        private final String text;

        Reason(Kind kind, String text) {
            this.kind = kind;
            this.text = text;
        }

        @Override
        public Kind kind() {
            return kind;
        }

        /// Returns the exception that rejects an operation for this reason. Its message is only the
        /// name, which [RegistryModule] puts into a [Refused].
        RefusalException about(String name) {
            return because(name);
        }
    }
}
