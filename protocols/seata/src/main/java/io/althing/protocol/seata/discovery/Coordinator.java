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

/// Describes how this member is advertised to Seata's clients as a transaction coordinator.
///
/// @param cluster the cluster name to which clients map their transaction groups
/// @param nacosServices the service names under which the member is registered for Nacos clients
/// @param address supplies the advertised address, which is empty until the member listens
public record Coordinator(
        Set<Registry> registries,
        String cluster,
        List<String> nacosServices,
        Supplier<Optional<InetSocketAddress>> address) {
    /// The service that Seata's clients look for in Nacos by default.
    public static final String SERVICE = "seata-server";

    /// The prefix for Nacos' default namespace and group. The registry stores such services without
    /// the prefix.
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

    /// Returns the first address on which this member listens for Seata's clients, if any. If that
    /// is a wildcard address, its host is replaced by the host of the member's client URL.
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
