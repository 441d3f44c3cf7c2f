package io.althing.platform.address;

import io.althing.node.Member.MemberView;
import io.althing.platform.address.MemberPorts.Port;
import io.althing.platform.endpoint.ClientRoute;
import io.althing.platform.endpoint.ServerAddress;
import io.netty.util.NetUtil;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Chooses the addresses that clients get for one port of the members. The first of these sources
/// that has an address decides:
///
/// 1. a setting of the protocol, such as `--seata-advertise-address`;
/// 2. `--advertise` of the member in question;
/// 3. the address that the client has dialled, for the member that it is connected to;
/// 4. `--published-at`, for a client that comes through a container's published port;
/// 5. the member's own address, if the client has evidently reached this member directly.
///
/// No address is a wildcard. A remote client gets a loopback address only from the first four
/// sources. Thread-safe.
public final class AdvertisedPort {
    private final Addresses addresses;
    private final String name;
    private final boolean isDialledPort;
    private final Map<String, ServerAddress> listed;

    AdvertisedPort(Addresses addresses, String name, boolean isDialledPort, Map<String, ServerAddress> listed) {
        this.addresses = addresses;
        this.name = name;
        this.isDialledPort = isDialledPort;
        this.listed = listed;
    }

    /// Returns a copy that uses a protocol's own list of the members' addresses, unless that is
    /// empty. A member that the list lacks has no address.
    ///
    /// @param byMember the addresses by the names of the members
    public AdvertisedPort withList(Map<String, ServerAddress> byMember) {
        return new AdvertisedPort(addresses, name, isDialledPort, Map.copyOf(byMember));
    }

    /// Returns the address at which a client reaches this member again. It is empty if the port is
    /// closed, or if the client cannot reach it.
    public Optional<ServerAddress> own(ClientRoute route) {
        KnownPorts own = addresses.own();
        Port port = socket(own, route);
        if (port == null) {
            return Optional.empty();
        }
        Optional<ServerAddress> fromList = listed.isEmpty() || !port.fixed().isEmpty()
                ? Optional.empty()
                : addresses.view(addresses.selfId()).findFirst().flatMap(self -> fromList(self, route));
        return fromList.or(() -> own.configured(port, route.client())).or(() -> observed(own, port, route));
    }

    /// Derives this member's address from the way on which the client has come.
    private Optional<ServerAddress> observed(KnownPorts own, Port port, ClientRoute route) {
        ServerAddress dialled = route.dialled();
        if (isDialledPort && dialled != null) {
            return Optional.of(dialled.scheme().isEmpty() ? dialled.withScheme(port.scheme()) : dialled);
        } else if (route.isRemote() && port.isLoopback()) {
            return Optional.empty();
        } else if (isPublished(route) && own.published(port).isPresent()) {
            return published(own, port, route);
        }
        String local =
                route.local() == null ? "" : ServerAddress.of(route.local()).host();
        if (dialled != null
                && (port.isWildcard() || route.isProxied() || port.host().equals(local))) {
            return Optional.of(port.at(dialled.host()));
        } else if (!port.isWildcard()) {
            return Optional.of(port.at(port.host()));
        }
        boolean isUsable = !local.isEmpty() && !(route.isRemote() && ServerAddress.isLoopback(local));
        return isUsable ? Optional.of(port.at(local)) : publicAddress(own, port, route);
    }

    /// Returns the address at which a client reaches a member. It is empty if that member does not
    /// serve the port, or if no address is known that works for this client. For example, a client
    /// behind a load balancer gets an address only for this member.
    public Optional<ServerAddress> of(MemberView member, ClientRoute route) {
        if (!listed.isEmpty()) {
            return fromList(member, route);
        }
        KnownPorts known = addresses.portsOf(member.id());
        if (known == null) {
            return isDirect(route) && !hasFixedAddress(route) ? guess(member, route) : Optional.empty();
        }
        Port port = socket(known, route);
        if (port == null) {
            return Optional.empty();
        }
        Optional<ServerAddress> configured = known.configured(port, route.client());
        if (member.id() != addresses.selfId()) {
            // A fixed address at only this member suggests a load balancer, which hides the others.
            return configured.or(() -> hasFixedAddress(route) ? Optional.empty() : ofOther(member, known, port, route));
        }
        // All members should name a member alike, unless the client has shown which address it prefers.
        boolean isKnownByUrl = known.given().hasClientUrls() && route.dialled() == null && isDirect(route);
        return configured.isEmpty() && isKnownByUrl ? publicAddress(known, port, route) : own(route);
    }

    private Optional<ServerAddress> ofOther(MemberView member, KnownPorts known, Port port, ClientRoute route) {
        if (port.isLoopback() && !isOnThisMachine(member)) {
            return Optional.empty();
        } else if (isPublished(route)) {
            return port.isLoopback() ? Optional.empty() : published(known, port, route);
        } else if (port.isWildcard() && isOnThisMachine(member) && !route.isProxied() && keepsPortNumber(route)) {
            // Members on one machine are reached under the same host.
            if (route.dialled() != null) {
                return Optional.of(port.at(route.dialled().host()));
            } else if (route.local() != null && !known.given().hasClientUrls()) {
                return Optional.of(port.at(ServerAddress.of(route.local()).host()));
            }
        }
        return isDirect(route) ? publicAddress(known, port, route) : Optional.empty();
    }

    /// Returns an address for every member that has one at all, for lists that must be complete.
    /// It is that of [#of] if possible, and otherwise one that this client may be unable to reach.
    public Optional<ServerAddress> anyOf(MemberView member, ClientRoute route) {
        return of(member, route)
                .or(() -> forAnyClient(member)
                        .or(() -> atOwnPort(member, route))
                        .filter(address -> !route.isRemote() || !ServerAddress.isLoopback(address.host())));
    }

    /// Returns the address that a member stores for all clients, for example in a registry.
    public Optional<ServerAddress> forAnyClient(MemberView member) {
        KnownPorts known = addresses.portsOf(member.id());
        return known == null ? Optional.empty() : forAnyClient(known);
    }

    /// Returns the address that this member stores for all clients. It is empty until the port is
    /// open.
    public Optional<ServerAddress> forAnyClient() {
        return forAnyClient(addresses.own());
    }

    private Optional<ServerAddress> forAnyClient(KnownPorts known) {
        return Optional.ofNullable(known.socket(name, ClientRoute.ANY, false)).map(known::forAnyClient);
    }

    private Optional<ServerAddress> fromList(MemberView member, ClientRoute route) {
        return Optional.ofNullable(listed.get(member.name()))
                .map(address -> address.withScheme(usesTls(route) ? "https" : "http"));
    }

    private static Optional<ServerAddress> publicAddress(KnownPorts known, Port port, ClientRoute route) {
        String host = known.publicHost(port);
        boolean isConfigured = known.given().hasClientUrls() && !port.isLoopback();
        return route.isRemote() && ServerAddress.isLoopback(host) && !isConfigured
                ? Optional.empty()
                : Optional.of(port.at(host));
    }

    /// Returns a member's published address. If the client has dialled the container's host under
    /// another name, it gets that name for all members on that host.
    private Optional<ServerAddress> published(KnownPorts known, Port port, ClientRoute route) {
        ServerAddress dialled = route.dialled();
        return known.published(port)
                .map(address -> dialled != null
                                && addresses.own().publishedAt().stream()
                                        .anyMatch(rule -> rule.target().host().equals(address.host()))
                        ? address.withHost(dialled.host())
                        : address);
    }

    /// Guesses the address of a member that has not told its ports, because it is down or has an
    /// older version. Members on different hosts usually have the same ports.
    private Optional<ServerAddress> guess(MemberView member, ClientRoute route) {
        return atOwnPort(member, route)
                .filter(_ -> !member.clientUrls().isEmpty() && !name.equals(MemberPorts.CLIENT_PORT))
                .filter(address -> !route.isRemote() || !ServerAddress.isLoopback(address.host()))
                .filter(address -> ownHosts().noneMatch(address.host()::equalsIgnoreCase));
    }

    private Optional<ServerAddress> atOwnPort(MemberView member, ClientRoute route) {
        Port port = addresses.own().socket(name, route, usesTls(route));
        return port == null ? Optional.empty() : hostsOf(member).findFirst().map(port::at);
    }

    private static Stream<String> hostsOf(MemberView member) {
        return Stream.concat(Addresses.hostsOf(member.clientUrls()), Addresses.hostsOf(member.peerUrls()));
    }

    private Stream<String> ownHosts() {
        return addresses.view(addresses.selfId()).flatMap(AdvertisedPort::hostsOf);
    }

    private static boolean isOnThisMachine(MemberView member) {
        return Addresses.hostsOf(member.peerUrls()).allMatch(ServerAddress::isLoopback);
    }

    private boolean hasFixedAddress(ClientRoute route) {
        return addresses.own().socket(name, route, false) instanceof Port port
                && !port.fixed().isEmpty();
    }

    private @Nullable Port socket(KnownPorts known, ClientRoute route) {
        if (known.equals(KnownPorts.NONE) && isDialledPort && route.local() != null) {
            // The server has not reported its ports yet, but this client has already connected to one.
            var local = ServerAddress.of(route.local());
            return new Port(name, MemberPorts.Kind.TCP, local.host(), local.port(), false, "");
        }
        return known.socket(name, route, usesTls(route));
    }

    private boolean usesTls(ClientRoute route) {
        return addresses.own().given().ports().stream()
                .anyMatch(port -> port.isEncrypted() && KnownPorts.accepted(port, route));
    }

    /// Returns whether the client has come through a published port of this container.
    private boolean isPublished(ClientRoute route) {
        return !route.isProxied() && addresses.usesPublishedPorts(route) && !hasDialledThisMember(route);
    }

    /// Returns whether nothing suggests that a proxy or NAT is between the client and the members.
    private boolean isDirect(ClientRoute route) {
        return !route.isProxied() && (route.dialled() == null ? !isPublished(route) : hasDialledThisMember(route));
    }

    private static boolean keepsPortNumber(ClientRoute route) {
        return route.dialled() == null
                || route.local() != null
                        && route.dialled().port() == route.local().getPort();
    }

    /// Returns whether the client has dialled one of this member's own names, at the real port.
    private boolean hasDialledThisMember(ClientRoute route) {
        if (route.dialled() == null || route.local() == null || !keepsPortNumber(route)) {
            return false;
        }
        String host = route.dialled().host();
        return ServerAddress.isLoopback(host)
                ? route.local().getAddress().isLoopbackAddress()
                : route.local().getAddress().equals(NetUtil.createInetAddressFromIpAddressString(host))
                        || ownHosts().anyMatch(host::equalsIgnoreCase);
    }
}
