package io.althing.platform.address;

import io.althing.platform.address.MemberPorts.Port;
import io.althing.platform.endpoint.ClientRoute;
import io.althing.platform.endpoint.ServerAddress;
import java.net.InetAddress;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The [MemberPorts] of a member in the form in which addresses are looked up: the texts of
/// `--advertise` and `--published-at` are parsed.
///
/// @param hasPlainClientUrls whether the member's client URLs from the cluster's membership suit
///     every client, so that they need not be adapted to how a client has connected
record KnownPorts(
        MemberPorts given, List<AdvertiseRule> advertise, List<AdvertiseRule> publishedAt, boolean hasPlainClientUrls) {
    static final KnownPorts NONE = of(new MemberPorts("localhost", false, List.of(), List.of(), List.of()));

    static KnownPorts of(MemberPorts given) {
        boolean hasWildcard = given.ports().stream()
                .anyMatch(port -> port.name().equals(MemberPorts.CLIENT_PORT) && port.isWildcard());
        return new KnownPorts(
                given,
                given.advertise().stream().map(AdvertiseRule::parse).toList(),
                given.publishedAt().stream().map(AdvertiseRule::parse).toList(),
                given.hasClientUrls() || !hasWildcard && given.advertise().isEmpty());
    }

    /// Returns the socket of a port that suits a client best, or null if the port is closed.
    ///
    /// @param prefersTls whether the client uses TLS now
    @Nullable
    Port socket(String name, ClientRoute route, boolean prefersTls) {
        boolean needsNetwork = route.client() == null || route.isRemote();
        return given.ports().stream()
                .filter(port -> port.name().equals(name))
                .min(Comparator.comparing((Port port) -> needsNetwork && port.isLoopback())
                        .thenComparing(port -> port.isEncrypted() != prefersTls)
                        .thenComparing(port -> !accepted(port, route)))
                .orElse(null);
    }

    /// Returns whether a client's connection has arrived at this socket.
    static boolean accepted(Port port, ClientRoute route) {
        return route.local() != null
                && route.local().getPort() == port.number()
                && (port.isWildcard()
                        || port.host().equals(ServerAddress.of(route.local()).host()));
    }

    /// Returns the address that the operator has configured for a client, if any.
    Optional<ServerAddress> configured(Port port, @Nullable InetAddress client) {
        return Optional.ofNullable(ServerAddress.ofAuthority(port.scheme(), port.fixed()))
                .or(() -> AdvertiseRule.choose(advertise, port, client));
    }

    Optional<ServerAddress> published(Port port) {
        return AdvertiseRule.choose(publishedAt, port, null);
    }

    /// Returns the address of a port for a client about which nothing is known.
    ServerAddress forAnyClient(Port port) {
        return configured(port, null).orElseGet(() -> port.at(port.isWildcard() ? given.host() : port.host()));
    }

    /// Returns the host under which the cluster knows a port. The host of a configured client URL
    /// also stands for the other ports on the same interface, because certificates and NAT need it.
    String publicHost(Port port) {
        boolean isBesideClientPort = given.ports().stream()
                .filter(each -> each.name().equals(MemberPorts.CLIENT_PORT))
                .anyMatch(each -> each.isWildcard() || each.host().equals(port.host()));
        return port.isWildcard() || given.hasClientUrls() && isBesideClientPort && !port.isLoopback()
                ? given.host()
                : port.host();
    }
}
