package io.althing.server.listener;

import io.althing.platform.endpoint.HttpRoute;
import io.althing.platform.endpoint.HttpRouter;
import io.althing.platform.endpoint.RoutePattern;
import io.althing.platform.gateway.JsonGateway;
import io.althing.platform.permission.DeclaredRoute;
import io.althing.platform.usage.UserMeters;
import io.althing.server.console.ConsoleHandler;
import io.althing.server.traffic.ProtocolTraffic;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// What a port serves over HTTP/1.1.
///
/// @param gateway null where it is not served
/// @param isGatewayPath whether a path belongs to the gateway, also where that is off
/// @param console null where it is not served
/// @param router has the routes of protocols
/// @param isCaughtUp whether the member has applied what was committed when it started, which
///     routes need
record HttpServices(
        HttpPages pages,
        @Nullable JsonGateway gateway,
        Predicate<String> isGatewayPath,
        @Nullable ConsoleHandler console,
        HttpRouter<HttpRoute> router,
        BooleanSupplier isCaughtUp,
        UserMeters userMeters,
        ProtocolTraffic traffic) {
    /// For a port of monitoring: the same pages, and no access to data.
    HttpServices onlyPages() {
        return new HttpServices(
                pages, null, isGatewayPath, null, new HttpRouter<>(List.of()), () -> false, userMeters, traffic);
    }

    /// Returns the routes that belong to no protocol.
    Stream<DeclaredRoute> ownRoutes() {
        Stream<? extends RoutePattern> ofConsole = console == null ? Stream.of() : console.routes().stream();
        return Stream.concat(pages.routes().stream(), ofConsole).map(route -> route.declaredBy("server"));
    }
}
