package io.althing.access;

import io.althing.platform.permission.DeclaredRoute;
import java.util.List;

/// Sends the requests of the matrix in one wire format.
interface Wire {
    /// @param text all that the client received: status, headers and body
    record Reply(boolean isOk, String text) {}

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
