package io.althing.client.transaction;

import java.util.Map;

/// Executes the calls to a participant.
///
/// ```java
/// CallHandler.byAction(Map.of(
///         "reserve", call -> barrier.run(call, connection -> reserve(connection, call.input())),
///         "release", call -> barrier.run(call, connection -> release(connection, call.input()))))
/// ```
@FunctionalInterface
public interface CallHandler {
    /// Handles one call. Several threads may invoke this method at the same time, and a call can
    /// arrive more than once.
    ///
    /// @throws Exception if the outcome is uncertain, so that the cluster retries the call. The
    ///     cluster stores the exception's message for operators, so it must not contain secrets.
    Reply handle(Call call) throws Exception;

    /// Returns a handler that dispatches calls by their action. It answers an unknown action with
    /// [Reply#retry], so the cluster retries until an instance knows that action.
    static CallHandler byAction(Map<String, CallHandler> handlers) {
        Map<String, CallHandler> all = Map.copyOf(handlers);
        return call -> {
            CallHandler handler = all.get(call.action());
            return handler == null
                    ? Reply.retry("this program has no action '" + call.action() + "', only " + all.keySet())
                    : handler.handle(call);
        };
    }
}
