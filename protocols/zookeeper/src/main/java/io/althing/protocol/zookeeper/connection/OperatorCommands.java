package io.althing.protocol.zookeeper.connection;

import io.althing.platform.permission.RouteAccess;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/// Responds to four-letter words such as `ruok`. It is called on the event loop of the connections.
@FunctionalInterface
public interface OperatorCommands {
    /// Returns the response to a word, or an empty string if the word is unknown. The future may
    /// complete on another thread.
    ///
    /// @param asking the connection that sent the word, which has no session
    /// @param isAdmitted tests whether the client has a given level of access
    CompletableFuture<String> respond(
            ConnectionEnvironment environment, ConnectionState asking, String word, Predicate<RouteAccess> isAdmitted);
}
