package io.althing.feature.stacks.state;

import io.althing.platform.state.Refusal;
import io.althing.store.command.ModuleResponse;
import java.util.List;

/// The response to a [StackOperation].
public sealed interface StackResult extends ModuleResponse {
    Changed DONE = new Changed(0);

    /// The change succeeded.
    ///
    /// @param number the number of the affected version, run or plan; 0 for other changes
    record Changed(long number) implements StackResult {}

    /// The number of a chunk or of a batch for the journal was used before, so nothing was changed.
    /// The member must compare the content, because the state machine cannot decrypt it.
    record NumberKnown(List<StackTables.Sealed> stored) implements StackResult {}

    record Key(StackTables.WrappedKey key) implements StackResult {}

    /// The result of an attempt to take the lock.
    ///
    /// @param client the holder of the lock or, if the lock is free, the waiting client whose turn
    ///     it is
    /// @param token the fencing token of the lock; 0 if `client` is a waiting client
    record Locked(
            boolean isAcquired,
            StackTables.Client client,
            long token,
            long sinceMillis,
            long expiresAtMillis,
            long lease)
            implements StackResult {}

    /// A write of the state was rejected, and the reason was recorded in the stack's events.
    /// Terraform does not show why a write was rejected, so its user must look there. This is a
    /// response and not a refusal, because a refusal would discard the recorded event.
    record WriteRefused(Refusal refusal) implements StackResult {}
}
