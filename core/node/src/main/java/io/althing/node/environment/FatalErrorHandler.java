package io.althing.node.environment;

import org.jspecify.annotations.Nullable;

/// Handles the errors after which a member must not continue.
public interface FatalErrorHandler {
    /// Stops the member. The method either ends the process at once, or returns and has the member
    /// stopped by another thread. So the caller must not continue with the work that has failed.
    ///
    /// @param reason one line for the operator
    void halt(String reason, @Nullable Throwable cause);

    /// Reports that a bug has caused an exception while a command was applied. The member has
    /// logged it and continues, so the default does nothing. Tests override this method to fail.
    default void contained(String reason, RuntimeException cause) {}

    /// Stops the process because this member may no longer take part in the cluster, for example
    /// after it was removed. This is not a malfunction of the member.
    ///
    /// @param reason one line for the operator that says why, and what to do
    default void rejectedByPeers(String reason) {
        halt(reason, null);
    }

    /// Stops a member that has learned of its removal from the cluster.
    default void removed(String reason) {
        rejectedByPeers(reason);
    }
}
