package io.althing.platform.address;

import io.althing.node.Member.MemberView;
import io.althing.platform.ProtocolContext;
import io.althing.platform.endpoint.ClientRoute;
import io.althing.platform.endpoint.ServerAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Knows the ports of all members, and chooses the address that a client gets for each of them. A
/// protocol never builds such an address itself:
///
/// ```java
/// AdvertisedPort port = Addresses.of(context).port("apollo");
/// Optional<ServerAddress> address = port.of(member, exchange.route());
/// ```
///
/// The server fills this object once its ports are open, and keeps it current. Thread-safe.
public final class Addresses {
    private final LongSupplier selfId;
    private final Supplier<List<MemberView>> members;
    private final Set<Runnable> listeners = ConcurrentHashMap.newKeySet();
    private volatile KnownPorts own = KnownPorts.NONE;
    private volatile ContainerNetwork container = ContainerNetwork.NONE;
    private volatile Map<Long, KnownPorts> others = Map.of();
    private volatile Set<Long> serving = Set.of();

    /// One address that a member advertises.
    ///
    /// @param network the clients that get this address; empty for the client that asks
    public record Advertised(String member, String port, String network, String host, int number) {}

    Addresses(LongSupplier selfId, Supplier<List<MemberView>> members) {
        this.selfId = selfId;
        this.members = members;
    }

    public static Addresses of(ProtocolContext context) {
        return context.shared(
                Addresses.class,
                _ -> new Addresses(() -> context.member().status().memberId(), context.member()::members));
    }

    /// Returns the addresses of a port, for clients that are connected to that port.
    ///
    /// @param name the name of the port, as `ProtocolPort.label` returns it
    public AdvertisedPort port(String name) {
        return new AdvertisedPort(this, name, true, Map.of());
    }

    /// Returns the addresses of a port, for clients that ask for it on another port.
    public AdvertisedPort otherPort(String name) {
        return new AdvertisedPort(this, name, false, Map.of());
    }

    /// Returns the URLs of a member's client port for one client. The list is empty if the member
    /// has never started, or if it listens only on a loopback address that the client cannot reach.
    public List<String> clientUrls(long member, List<String> stored, ClientRoute route) {
        KnownPorts ports = portsOf(member);
        if (variesByClient(member) && !stored.isEmpty()) {
            var chosen = view(member).flatMap(view -> port(MemberPorts.CLIENT_PORT).of(view, route).stream());
            if (chosen.findFirst().orElse(null) instanceof ServerAddress address) {
                return List.of(address.origin());
            }
        }
        boolean isConfigured = ports != null && ports.given().hasClientUrls();
        if (route.isProxied() && !isConfigured && !stored.isEmpty()) {
            // Clients replace their endpoints by this list, and may reach the members only through the proxy.
            return port(MemberPorts.CLIENT_PORT).own(route).map(ServerAddress::origin).stream()
                    .toList();
        }
        boolean mayBeLoopback = ports == null
                || ports.given().hasClientUrls()
                || !ports.advertise().isEmpty();
        return mayBeLoopback || !route.isRemote()
                ? stored
                : stored.stream()
                        .filter(url -> !(ServerAddress.ofUrl(url) instanceof ServerAddress address)
                                || !ServerAddress.isLoopback(address.host()))
                        .toList();
    }

    /// Returns whether [#clientUrls] can have URLs for a member that are not stored.
    public boolean variesByClient(long member) {
        return portsOf(member) instanceof KnownPorts ports && !ports.hasPlainClientUrls();
    }

    /// Returns a member's peer URLs for operators, with the host of its client URL in place of a
    /// wildcard. Only a single member can have a wildcard there.
    public static List<String> peerUrls(MemberView member) {
        return peerUrls(member, ServerAddress::isWildcard);
    }

    /// Returns a member's peer URLs for protocols whose clients take that host for the member's
    /// address, as Consul's do. A peer port on loopback, as a single member has it, then gets the
    /// host of the client URL too.
    public static List<String> nodeUrls(MemberView member) {
        boolean servesNetwork = hostsOf(member.clientUrls()).limit(1).anyMatch(host -> !ServerAddress.isLoopback(host));
        return peerUrls(
                member, host -> ServerAddress.isWildcard(host) || servesNetwork && ServerAddress.isLoopback(host));
    }

    private static List<String> peerUrls(MemberView member, Predicate<String> isReplaced) {
        String clientHost = hostsOf(member.clientUrls()).findFirst().orElse("127.0.0.1");
        return member.peerUrls().stream()
                .map(url -> ServerAddress.ofUrl(url) instanceof ServerAddress peer && isReplaced.test(peer.host())
                        ? peer.withHost(clientHost).origin()
                        : url)
                .toList();
    }

    /// Returns the hosts of URLs, without wildcards and Unix sockets.
    public static Stream<String> hostsOf(List<String> urls) {
        return urls.stream()
                .flatMap(url -> Stream.ofNullable(ServerAddress.ofUrl(url)))
                .map(ServerAddress::host)
                .filter(host -> !ServerAddress.isWildcard(host));
    }

    /// Returns the members to which clients should be sent: this member, and the members that are
    /// connected to it and neither warm up nor stop.
    public List<MemberView> servingMembers() {
        long self = selfId();
        return members().stream()
                .filter(each -> each.id() == self || serving.contains(each.id()))
                .toList();
    }

    /// Lists the TCP addresses that the serving members give a client of the client port, and those
    /// that they give to the other networks of their `--advertise`.
    public List<Advertised> all(ClientRoute route) {
        return servingMembers().stream()
                .flatMap(member -> Stream.ofNullable(portsOf(member.id()))
                        .flatMap(known -> known.given().ports().stream()
                                .filter(port -> port.kind() != MemberPorts.Kind.UDP)
                                .flatMap(port -> advertised(member, known, port, route))))
                .distinct()
                .toList();
    }

    private Stream<Advertised> advertised(
            MemberView member, KnownPorts known, MemberPorts.Port port, ClientRoute route) {
        Stream<ServerAddress> forAsker = port.name().equals(MemberPorts.CLIENT_PORT)
                ? clientUrls(member.id(), member.clientUrls(), route).stream()
                        .flatMap(url -> Stream.ofNullable(ServerAddress.ofUrl(url)))
                : otherPort(port.name()).of(member, route).stream();
        Stream<Advertised> forNetworks = known.advertise().stream()
                .filter(rule -> !rule.network().isEmpty() && rule.covers(port.name()))
                .filter(rule -> route.client() == null || !rule.clients().contains(route.client()))
                .flatMap(rule -> known
                        .configured(port, rule.clients().networks().getFirst().address())
                        .map(each ->
                                new Advertised(member.name(), port.name(), rule.network(), each.host(), each.port()))
                        .stream());
        return Stream.concat(
                forAsker.map(each -> new Advertised(member.name(), port.name(), "", each.host(), each.port())),
                forNetworks);
    }

    /// Registers a listener that runs when [#servingMembers] or their ports change. It must not
    /// block.
    ///
    /// @return an action that unregisters the listener
    public Runnable onChange(Runnable listener) {
        listeners.add(listener);
        return () -> listeners.remove(listener);
    }

    /// Sets the ports of this member. Only the server calls this.
    public void setOwn(MemberPorts ports, ContainerNetwork network) {
        container = network;
        own = KnownPorts.of(ports);
        listeners.forEach(Runnable::run);
    }

    /// Sets what is known about the other members. Only the server calls this, from one thread.
    ///
    /// @param ports the ports by member id; a member that has never responded is missing
    /// @param servingIds the members that are connected, and neither warm up nor stop
    public void setOthers(Map<Long, MemberPorts> ports, Set<Long> servingIds) {
        var before = new HashMap<Long, MemberPorts>();
        others.forEach((id, known) -> before.put(id, known.given()));
        if (!before.equals(ports) || !serving.equals(servingIds)) {
            var parsed = new HashMap<Long, KnownPorts>();
            ports.forEach((id, each) -> parsed.put(id, KnownPorts.of(each)));
            others = Map.copyOf(parsed);
            serving = Set.copyOf(servingIds);
            listeners.forEach(Runnable::run);
        }
    }

    long selfId() {
        return selfId.getAsLong();
    }

    List<MemberView> members() {
        return members.get();
    }

    Stream<MemberView> view(long member) {
        return members().stream().filter(each -> each.id() == member);
    }

    KnownPorts own() {
        return own;
    }

    @Nullable
    KnownPorts portsOf(long member) {
        return member == selfId() ? own : others.get(member);
    }

    /// Returns whether a client's address suggests that it uses the published ports. A client on
    /// another machine cannot use ports that are published on loopback.
    boolean usesPublishedPorts(ClientRoute route) {
        List<AdvertiseRule> rules = own.publishedAt();
        return !rules.isEmpty()
                && (container.isOnHost(route)
                        || container.isOutside(route)
                                && rules.stream()
                                        .noneMatch(rule -> ServerAddress.isLoopback(
                                                rule.target().host())));
    }
}
