package io.althing.feature.registry.state;

import io.althing.store.command.ModuleResponse;

/// The result of a [RegistryRequest].
public sealed interface RegistryResponse extends ModuleResponse {
    /// All operations took effect.
    ///
    /// @param revision of the change; that of the last one if nothing changed
    record Done(long revision) implements RegistryResponse {}

    /// Nothing took effect.
    ///
    /// @param operation the position of the operation that failed
    /// @param name of the node, service, instance or check that is the reason
    record Refused(Reason reason, int operation, String name) implements RegistryResponse {
        @Override
        public boolean isRefusal() {
            return true;
        }
    }

    enum Reason {
        NO_SUCH_NODE,
        NO_SUCH_INSTANCE,
        NO_SUCH_CHECK,
        NO_SUCH_LEASE,
        /// It has another change revision than the condition.
        CHANGED,
        CHECK_IS_CRITICAL,
        /// A name is empty, longer than 512 bytes, or has control characters; or a number is out of its
        /// range.
        INVALID,
        /// The record would take more than 64 KiB, or the request has more than
        /// [RegistryRequest#OPERATIONS_MAX] operations.
        TOO_LARGE,
        /// [RegistryRequest#SPELLINGS_MAX] services have this name in other cases.
        TOO_MANY_SPELLINGS
    }
}
