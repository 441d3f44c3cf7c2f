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
    /// Called by several threads at the same time. A call can arrive more than once.
    ///
    /// @throws Exception if the outcome is uncertain: the cluster calls again. It stores the
    ///     message for operators, so it must not contain secrets
    Reply handle(Call call) throws Exception;

    /// Chooses the handler by the name of the action. Other actions are answered with an error, and
    /// repeated until a program knows them.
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
