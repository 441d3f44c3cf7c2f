package io.althing.protocol.zookeeper.connection;

import io.althing.platform.permission.RouteAccess;
import java.util.function.Predicate;

/// Responds to words of four letters, on the event loop of the connections.
@FunctionalInterface
public interface OperatorCommands {
    /// @param asking the connection that sent the word; it has no session
    /// @param isAdmitted whether the client has such access
    /// @return the response; empty if there is no such word
    String respond(
            ConnectionEnvironment environment, ConnectionState asking, String word, Predicate<RouteAccess> isAdmitted);
}
