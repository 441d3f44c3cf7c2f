package io.althing.server.listener;

import io.althing.platform.endpoint.HttpRoute;
import io.althing.platform.endpoint.HttpRouter;
import io.althing.platform.endpoint.RoutePattern;
import io.althing.platform.gateway.JsonGateway;
import io.althing.platform.permission.DeclaredRoute;
import io.althing.platform.usage.UserMeters;
import io.althing.server.console.ConsoleHandler;
import io.althing.server.traffic.ProtocolTraffic;
import io.althing.store.memory.MemoryPool;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The services that a port offers over HTTP/1.1.
///
/// @param gateway the JSON gateway; null if this port does not serve it
/// @param isGatewayPath tests whether a path belongs to the gateway, even if the gateway is
///     disabled
/// @param console the web console; null if this port does not serve it
/// @param router the HTTP routes of the protocols
/// @param isCaughtUp returns whether the member has applied all entries that were committed when it
///     started, and has finished its start. The protocols' routes are unavailable until then.
record HttpServices(
        HttpPages pages,
        @Nullable JsonGateway gateway,
        Predicate<String> isGatewayPath,
        @Nullable ConsoleHandler console,
        HttpRouter<HttpRoute> router,
        BooleanSupplier isCaughtUp,
        UserMeters userMeters,
        ProtocolTraffic traffic,
        MemoryPool workMemory) {
    /// Returns the services for a metrics port, which has the same monitoring pages but no access
    /// to data.
    HttpServices onlyPages() {
        return new HttpServices(
                pages,
                null,
                isGatewayPath,
                null,
                new HttpRouter<>(List.of()),
                () -> false,
                userMeters,
                traffic,
                workMemory);
    }

    /// Returns the routes of the monitoring pages and the console, which belong to no protocol.
    Stream<DeclaredRoute> ownRoutes() {
        Stream<? extends RoutePattern> ofConsole = console == null ? Stream.of() : console.routes().stream();
        return Stream.concat(pages.routes().stream(), ofConsole).map(route -> route.declaredBy("server"));
    }
}
