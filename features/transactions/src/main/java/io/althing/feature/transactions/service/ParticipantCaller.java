package io.althing.feature.transactions.service;

import io.althing.feature.transactions.state.model.CallOutcome;
import io.althing.feature.transactions.state.model.DueCall;
import java.util.concurrent.CompletableFuture;

/// Makes the calls to one kind of participants. Any thread; must not block.
public interface ParticipantCaller {
    /// The beginning of the targets that it calls, such as `seata:` or `http://`.
    String scheme();

    /// Makes a call. A participant that is not connected is an outcome of kind
    /// [CallOutcome.Kind#FAILED].
    ///
    /// @return an exception counts as a failed call, with its message as the answer. After the call's
    ///     timeout, the coordinator completes the result itself: release then what the call holds
    CompletableFuture<CallOutcome> call(DueCall dueCall);
}
