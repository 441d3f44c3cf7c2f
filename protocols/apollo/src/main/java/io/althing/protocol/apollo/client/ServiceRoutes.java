package io.althing.protocol.apollo.client;

import com.ctrip.framework.apollo.core.ServiceNameConsts;
import com.ctrip.framework.apollo.core.dto.ServiceDTO;
import io.althing.node.Member;
import io.althing.platform.address.AdvertisedPort;
import io.althing.platform.endpoint.ServerAddress;
import io.althing.platform.permission.RouteAccess;
import io.althing.protocol.apollo.http.ApolloRequest;
import io.althing.protocol.apollo.http.ApolloResponse;
import io.althing.protocol.apollo.http.ApolloRoute;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/// The routes that list the addresses of the members and report health. Apollo calls this its meta
/// service.
///
/// @param addresses the value of `--apollo-service-addresses`
public record ServiceRoutes(Member member, AdvertisedPort port, List<Address> addresses) {
    /// How long to wait for the leader's report of live members. Clients time out after one second.
    private static final long HEALTH_MILLIS_MAX = 500;

    /// The address at which clients reach a member.
    ///
    /// @param member the member's name, or an empty string for an address that is always listed
    public record Address(String member, ServerAddress address) {}

    public List<ApolloRoute> all() {
        return List.of(
                new ApolloRoute(
                        "GET",
                        "/services/config",
                        RouteAccess.PUBLIC,
                        request -> alive().thenApply(alive -> ApolloResponse.json(services(request, alive)))),
                new ApolloRoute(
                        "GET", "/health", RouteAccess.PUBLIC, _ -> CompletableFuture.completedFuture(health())));
    }

    private ApolloResponse health() {
        boolean isUp = member.status().leaderId() != 0;
        return ApolloResponse.json(isUp ? 200 : 503, Map.of("status", isUp ? "UP" : "DOWN"));
    }

    /// Returns the live members, because Apollo lists only live servers. Other members that warm
    /// up or stop are left out too. Returns all members if the leader does not answer in time.
    private CompletableFuture<List<Member.MemberView>> alive() {
        var all = member.members();
        var alive = new CompletableFuture<List<Member.MemberView>>();
        member.health(health -> alive.complete(all.stream()
                .filter(each -> health.isAlive(each.id())
                        && !member.condition().warmth().isPeerAvoided(each.id()))
                .toList()));
        return alive.completeOnTimeout(all, HEALTH_MILLIS_MAX, TimeUnit.MILLISECONDS);
    }

    /// Lists the addresses of the members, starting with that of this member.
    private List<ServiceDTO> services(ApolloRequest request, List<Member.MemberView> alive) {
        ServerAddress own = port.own(request.route())
                .orElseThrow(() -> ApolloRequest.invalid("this member knows no address at which this client can"
                        + " reach it: an operator must set --advertise to the URL of the proxy"));
        var names = alive.stream().map(Member.MemberView::name).toList();
        Stream<ServerAddress> others = addresses.isEmpty()
                ? alive.stream().flatMap(each -> port.of(each, request.route()).stream())
                : addresses.stream()
                        .filter(each -> each.member().isEmpty() || names.contains(each.member()))
                        .map(each -> each.address().withScheme(own.scheme()));
        return Stream.concat(Stream.of(own), others)
                .distinct()
                .map(address -> service(address, request.environment()))
                .toList();
    }

    private static ServiceDTO service(ServerAddress address, String environment) {
        var service = new ServiceDTO();
        service.setAppName(ServiceNameConsts.APOLLO_CONFIGSERVICE);
        service.setInstanceId(address.authority());
        service.setHomepageUrl(address.url() + "/" + (environment.isEmpty() ? "" : environment + "/"));
        return service;
    }
}
