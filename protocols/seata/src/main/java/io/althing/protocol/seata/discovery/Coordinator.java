package io.althing.protocol.seata.discovery;

import io.althing.node.Member;
import io.althing.platform.ProtocolContext;
import io.althing.platform.endpoint.OwnPorts;
import io.althing.platform.settings.ListenUrl;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// This member as Seata's clients find it.
///
/// @param cluster to which clients map their transaction groups
/// @param nacosServices names in the registry
/// @param address empty while the member does not listen
public record Coordinator(
        Set<Registry> registries,
        String cluster,
        List<String> nacosServices,
        Supplier<Optional<InetSocketAddress>> address) {
    /// The service that Seata's clients look for in Nacos by default.
    public static final String SERVICE = "seata-server";

    /// Services of this namespace and group have their plain names in the registry.
    private static final String PUBLIC_DEFAULT = "public@@DEFAULT_GROUP@@";

    public static String parseCluster(String value) {
        if (!value.matches("[0-9A-Za-z_-]{1,64}")) {
            throw new IllegalArgumentException("must have 1 to 64 letters, digits, - and _, not \"" + value + "\"");
        }
        return value;
    }

    public static List<String> parseServices(String value) {
        List<String> names = List.of(value.split(",", -1));
        if (!names.stream().allMatch(name -> name.matches("[^@ ]{1,128}@@[^@ ]{1,128}@@[^@ ]{1,128}"))) {
            throw new IllegalArgumentException(
                    "must be NAMESPACE@@GROUP@@NAME, comma-separated, not \"" + value + "\"");
        }
        return names.stream()
                .map(name -> name.startsWith(PUBLIC_DEFAULT) ? name.substring(PUBLIC_DEFAULT.length()) : name)
                .toList();
    }

    public static Optional<InetSocketAddress> parseAddress(String value) {
        if (value.isEmpty()) {
            return Optional.empty();
        }
        int colon = value.lastIndexOf(':');
        if (!value.matches("[^/ ]+:[1-9][0-9]{0,4}")
                || Integer.parseInt(value.substring(colon + 1)) > ListenUrl.PORT_MAX) {
            throw new IllegalArgumentException("must be host:port, not \"" + value + "\"");
        }
        return Optional.of(unresolved(value.substring(0, colon), Integer.parseInt(value.substring(colon + 1))));
    }

    /// Returns the first address that listens. In place of one for all interfaces, the host is that of the
    /// member's client URL.
    public static Optional<InetSocketAddress> listeningAddress(ProtocolContext context) {
        Member member = context.member();
        return context.find(OwnPorts.class)
                .flatMap(ports -> ports.addresses("seata").stream().findFirst())
                .flatMap(bound -> !bound.getAddress().isAnyLocalAddress()
                        ? Optional.of(unresolved(bound.getAddress().getHostAddress(), bound.getPort()))
                        : member.members().stream()
                                .filter(each -> each.id() == member.status().memberId())
                                .flatMap(each -> each.clientUrls().stream())
                                .flatMap(
                                        url -> Stream.ofNullable(URI.create(url).getHost()))
                                .findFirst()
                                .map(host -> unresolved(host, bound.getPort())));
    }

    private static InetSocketAddress unresolved(String host, int port) {
        return InetSocketAddress.createUnresolved(host.replaceAll("[\\[\\]]", ""), port);
    }
}
