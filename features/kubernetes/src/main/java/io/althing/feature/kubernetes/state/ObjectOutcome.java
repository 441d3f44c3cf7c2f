package io.althing.feature.kubernetes.state;

import io.althing.store.command.ModuleResponse;

/// The response to an [ObjectOperation].
public sealed interface ObjectOutcome extends ModuleResponse {
    record Applied(long revision) implements ObjectOutcome {}

    /// The reasons why an operation was rejected. The state is then unchanged.
    enum Refused implements ObjectOutcome {
        /// The object, its namespace, the rules or a claim have changed since the sender read them.
        OUTDATED,
        /// The sender is a controller of an earlier term.
        FENCED,
        /// A controller creates an object for an owner whose user has used up the limit
        /// `stored-bytes`.
        OWNER_AT_LIMIT;

        @Override
        public boolean isRefusal() {
            return true;
        }
    }
}
