package io.althing.feature.transactions.service;

import io.althing.feature.transactions.state.model.CallOutcome;
import io.althing.feature.transactions.state.model.DueCall;
import java.util.concurrent.CompletableFuture;

/// Makes calls to participants. This is the only I/O that the transaction controllers do outside
/// the cluster. Implementations must be thread-safe and must not block.
@FunctionalInterface
public interface ParticipantCaller {
    /// Makes a call. If the participant is not connected, the outcome has the kind
    /// [CallOutcome.Kind#FAILED].
    ///
    /// @return the outcome. An exception counts as a failed call, with its message as the answer.
    ///     The coordinator completes this future itself when the call times out or the leader's
    ///     term ends; the implementation should then release the call's resources
    CompletableFuture<CallOutcome> call(DueCall dueCall);

    /// Returns false if no client waits for the success of this call. The coordinator may then write
    /// that outcome a little later, together with others.
    default boolean isAwaited(DueCall dueCall) {
        return true;
    }

    /// Called after each series of calls. An implementation may hold calls back until then, to send
    /// them together.
    default void flush() {}

    /// Called when the coordinator starts or stops running on this member.
    default void setCoordinating(boolean isCoordinating) {}

    /// Tells the applications that are connected to this member to delete old undo logs.
    default void deleteOldUndoLogs() {}
}
