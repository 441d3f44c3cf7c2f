package io.althing.feature.transactions.service;

import io.althing.feature.transactions.state.model.CallOutcome;
import io.althing.feature.transactions.state.model.DueCall;
import java.util.concurrent.CompletableFuture;

/// Makes calls to participants: all that the controllers do outside of the cluster. Any thread; must
/// not block.
@FunctionalInterface
public interface ParticipantCaller {
    /// Makes a call. A participant that is not connected is an outcome of kind
    /// [CallOutcome.Kind#FAILED].
    ///
    /// @return an exception counts as a failed call, with its message as the answer. After the call's
    ///     timeout, and at the end of its term, the coordinator completes the result itself: release then
    ///     what the call holds
    CompletableFuture<CallOutcome> call(DueCall dueCall);

    /// Learns that the coordinator has begun or has ceased to run at this member.
    default void setCoordinating(boolean isCoordinating) {}

    /// Tells the applications that are connected to this member to delete old undo logs.
    default void deleteOldUndoLogs() {}
}
