package io.althing.feature.stacks.state;

import io.althing.platform.state.Refusal;
import io.althing.store.command.ModuleResponse;

/// The response to a [StackOperation].
public sealed interface StackResult extends ModuleResponse {
    Changed DONE = new Changed(0);

    /// @param number of the version, run or plan; else 0
    record Changed(long number) implements StackResult {}

    record Key(StackTables.WrappedKey key) implements StackResult {}

    /// @param client the holder, or the client whose turn it is
    /// @param token 0 for a client that waits
    record Locked(
            boolean isAcquired,
            StackTables.Client client,
            long token,
            long sinceMillis,
            long expiresAtMillis,
            long lease)
            implements StackResult {}

    /// A write that has changed nothing but the history. Terraform does not show why a write is
    /// refused, so its user finds the reason there.
    record WriteRefused(Refusal refusal) implements StackResult {}
}
