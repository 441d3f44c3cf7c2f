package io.althing.node.environment;

import org.jspecify.annotations.Nullable;

/// Stops the process at once, without any cleanup.
public interface FatalErrorHandler {
    /// @param reason one line for the operator
    void halt(String reason, @Nullable Throwable cause);

    /// A defect has caused an exception at apply, which the member has logged and survives. Tests fail
    /// here.
    default void contained(String reason, RuntimeException cause) {}

    /// The other members refuse this one. It must stop too, but there was no error here.
    ///
    /// @param reason one line for the operator: why, and what to do
    default void rejectedByPeers(String reason) {
        halt(reason, null);
    }
}
