package io.althing.protocol.apollo.client;

import com.ctrip.framework.apollo.core.ServiceNameConsts;
import com.ctrip.framework.apollo.core.dto.ServiceDTO;
import io.althing.node.Member;
import io.althing.platform.permission.RouteAccess;
import io.althing.protocol.apollo.http.ApolloRequest;
import io.althing.protocol.apollo.http.ApolloResponse;
import io.althing.protocol.apollo.http.ApolloRoute;
import java.net.URI;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// The routes that list the addresses of the members and report health. Apollo calls this its meta
/// service.
///
/// @param scheme `http` or `https`, whichever clients use to connect
/// @param addresses the addresses of all members; empty if all members listen on the port that
///     the client used
public record ServiceRoutes(Member member, String scheme, List<Address> addresses) {
    /// How long to wait for the leader's report of live members. Clients time out after one second.
    private static final long HEALTH_MILLIS_MAX = 500;

    /// The address at which clients reach a member.
    ///
    /// @param member the member's name, or an empty string for an address that is always listed
    /// @param host the host and port
    public record Address(String member, String host) {}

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

    /// Lists the addresses of the members, starting with the address that the client used. Without
    /// configured addresses, the other members are added only if the client used a member's own
    /// host name. A client behind a load balancer may be unable to reach them directly.
    private List<ServiceDTO> services(ApolloRequest request, List<Member.MemberView> alive) {
        String used = request.header("Host");
        URI address;
        try {
            address = URI.create(scheme + "://" + used);
        } catch (IllegalArgumentException _) {
            throw ApolloRequest.invalid("the header Host is not valid");
        }
        var hosts = new LinkedHashSet<String>();
        hosts.add(used);
        var others = alive.stream()
                .flatMap(each -> each.clientUrls().stream())
                .map(url -> URI.create(url).getHost())
                .toList();
        if (!addresses.isEmpty()) {
            var names = alive.stream().map(Member.MemberView::name).toList();
            addresses.stream()
                    .filter(each -> each.member().isEmpty() || names.contains(each.member()))
                    .forEach(each -> hosts.add(each.host()));
        } else if (others.contains(address.getHost())) {
            String port = address.getPort() < 0 ? "" : ":" + address.getPort();
            others.forEach(host -> hosts.add(host + port));
        }
        return hosts.stream().map(host -> service(host, request.environment())).toList();
    }

    private ServiceDTO service(String host, String environment) {
        var service = new ServiceDTO();
        service.setAppName(ServiceNameConsts.APOLLO_CONFIGSERVICE);
        service.setInstanceId(host);
        service.setHomepageUrl(scheme + "://" + host + "/" + (environment.isEmpty() ? "" : environment + "/"));
        return service;
    }
}
