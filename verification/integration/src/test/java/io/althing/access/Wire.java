package io.althing.access;

import io.althing.platform.permission.DeclaredRoute;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;

/// Sends the requests of the matrix in one wire format.
interface Wire {
    /// @param text all that the client received: status, headers and body
    record Reply(boolean isOk, String text) {}

    /// A wire on whose connections a member sends events.
    interface WithEvents extends Wire, AutoCloseable {
        /// Sends a request that subscribes to events.
        ///
        /// @return a call that waits for the first event. It returns at once if the request was refused
        Callable<Reply> subscribe(String request, Client client) throws Exception;

        @Override
        void close() throws IOException;
    }

    /// Returns the declared route that serves a request.
    DeclaredRoute route(String request, List<DeclaredRoute> routes);

    Reply send(String request, Client client) throws Exception;

    /// Whether clients can log in. Otherwise the matrix gives their role to the user for anonymous clients.
    default boolean hasLogin() {
        return true;
    }

    static DeclaredRoute named(String name, List<DeclaredRoute> routes) {
        return routes.stream()
                .filter(route -> route.name().equals(name) || route.name().endsWith("." + name))
                .findFirst()
                .orElseThrow(() -> new AssertionError("no route is declared as " + name));
    }
}
