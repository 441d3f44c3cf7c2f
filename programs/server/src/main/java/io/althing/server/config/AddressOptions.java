package io.althing.server.config;

import io.althing.platform.address.Addresses;
import io.althing.platform.address.AdvertiseRule;
import io.althing.platform.address.MachineNetwork;
import io.althing.platform.address.MemberPorts;
import io.althing.platform.endpoint.ServerAddress;
import io.althing.platform.settings.ListenUrl;
import io.althing.platform.settings.ProtocolPort;
import io.netty.util.NetUtil;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/// The settings that apply to the ports of all protocols: `--listen`, `--advertise` and
/// `--published-at`.
///
/// @param listen the entries of `--listen`, with the port 0
/// @param advertise the entries of `--advertise`
/// @param publishedAt the entries of `--published-at`
/// @param givenClientUrls the value of `--advertise-client-urls`, without wildcards
public record AddressOptions(
        List<ListenUrl> listen, List<String> advertise, List<String> publishedAt, List<String> givenClientUrls) {
    private static final int CLIENT_PORT = 2379;
    private static final String TLS = "tls://";

    static AddressOptions of(Settings settings, List<String> clientUrls, ConfigErrors errors) {
        List<ListenUrl> listen = new ArrayList<>();
        for (String entry : settings.list(Setting.LISTEN)) {
            boolean isTls = entry.startsWith(TLS);
            String host = ServerAddress.bare(entry.substring(isTls ? TLS.length() : 0));
            if (host.matches("[A-Za-z0-9][A-Za-z0-9.-]*") || NetUtil.isValidIpV6Address(host)) {
                listen.add(new ListenUrl(
                        isTls ? ListenUrl.Transport.TLS : ListenUrl.Transport.TCP,
                        InetSocketAddress.createUnresolved(host, 0)));
            } else {
                errors.add("--listen has \"" + entry + "\" where an address without a port is expected, such as"
                        + " 0.0.0.0, :: or tls://10.0.0.1; each protocol uses its usual port");
            }
        }
        return new AddressOptions(
                listen,
                rules(settings, Setting.ADVERTISE, errors),
                rules(settings, Setting.PUBLISHED_AT, errors),
                Addresses.hostsOf(clientUrls).findAny().isEmpty()
                                && clientUrls.stream().anyMatch(AddressOptions::isTcp)
                        ? List.of()
                        : clientUrls);
    }

    private static List<String> rules(Settings settings, Setting setting, ConfigErrors errors) {
        List<String> valid = new ArrayList<>();
        var scopes = new HashSet<List<Object>>();
        for (String entry : settings.list(setting)) {
            try {
                AdvertiseRule rule = AdvertiseRule.parse(entry);
                if (setting == Setting.PUBLISHED_AT && !rule.network().isEmpty()) {
                    throw new IllegalArgumentException("takes no network: move \"" + entry + "\" to --advertise");
                } else if (!scopes.add(List.of(rule.clients(), rule.portName()))) {
                    throw new IllegalArgumentException("has \"" + entry + "\" and another entry for the same clients"
                            + " and ports: remove one, or put NETWORK= or PORT@ before it");
                }
                valid.add(entry);
            } catch (IllegalArgumentException e) {
                errors.add("--" + setting.flag + " " + e.getMessage());
            }
        }
        return valid;
    }

    /// Returns the URLs on which the client port listens by `--listen`.
    List<String> listenClient(boolean hasCertificate) {
        return listen.stream()
                .map(url -> new ServerAddress(
                                hasCertificate || url.isEncrypted() ? "https" : "http",
                                url.address().getHostString(),
                                CLIENT_PORT,
                                "")
                        .origin())
                .toList();
    }

    /// Returns the URLs that replace a protocol's default URL: the addresses of `--listen`, with an
    /// offset added to the usual port.
    Stream<String> moved(ListenUrl usual, int offset) {
        boolean isUdp = usual.transport() == ListenUrl.Transport.UDP;
        return (listen.isEmpty() ? Stream.of(usual) : listen.stream())
                .map(each -> new ListenUrl(isUdp ? usual.transport() : each.transport(), each.address()))
                .map(each -> each.toString().replaceFirst("\\d+$", "")
                        + (usual.address().getPort() + offset));
    }

    /// Returns the client URLs that the member stores in the cluster's list of members. They are
    /// for clients about which nothing is known, and never have a wildcard.
    ///
    /// @param urls the value of `--advertise-client-urls`, or else the URLs of the client port
    List<String> storedClientUrls(List<String> urls, List<String> peerUrls) {
        // Clients on other machines cannot use Unix sockets.
        boolean hasTcp = urls.stream().anyMatch(AddressOptions::isTcp);
        List<AdvertiseRule> rules =
                givenClientUrls.isEmpty() ? parsed(advertise).toList() : List.of();
        return urls.stream()
                .filter(url -> isTcp(url) || !hasTcp || !givenClientUrls.isEmpty())
                .map(url -> ServerAddress.ofUrl(url) instanceof ServerAddress address
                        ? stored(address, rules, peerUrls).orElse(url)
                        : url)
                .distinct()
                .toList();
    }

    private Optional<String> stored(ServerAddress url, List<AdvertiseRule> rules, List<String> peerUrls) {
        var port = new MemberPorts.Port(
                MemberPorts.CLIENT_PORT,
                MemberPorts.Kind.TCP,
                url.host(),
                url.port(),
                url.scheme().equals("https"),
                "");
        return AdvertiseRule.choose(rules, port, null)
                .or(() -> Optional.of(url)
                        .filter(each -> ServerAddress.isWildcard(each.host()))
                        .map(each -> each.withHost(host(List.of(), peerUrls))))
                .map(ServerAddress::origin);
    }

    /// Returns the host that stands for a wildcard if nothing is known about the client.
    public String host(List<String> clientUrls, List<String> peerUrls) {
        return Addresses.hostsOf(givenClientUrls)
                .findFirst()
                .or(() -> Stream.concat(Addresses.hostsOf(clientUrls), Addresses.hostsOf(peerUrls))
                        .filter(host -> !ServerAddress.isLoopback(host))
                        .findFirst())
                .orElseGet(MachineNetwork::address);
    }

    private static boolean isTcp(String url) {
        return url.startsWith("http");
    }

    private static Stream<AdvertiseRule> parsed(List<String> entries) {
        return entries.stream().map(AdvertiseRule::parse);
    }

    /// Returns the URLs under which the operator expects clients to reach this member.
    Stream<String> urls() {
        return Stream.concat(parsed(advertise), parsed(publishedAt))
                .map(rule -> rule.target().origin());
    }

    /// Records an error for each entry that names a port that is not open, or whose offset is too
    /// large for a port.
    void checkPorts(ServerConfig config, ConfigErrors errors) {
        Map<String, Integer> largest = new TreeMap<>();
        config.urls().listenClient().stream()
                .flatMap(url -> Stream.ofNullable(ServerAddress.ofUrl(url)))
                .forEach(url -> largest.merge(MemberPorts.CLIENT_PORT, url.port(), Math::max));
        for (EnabledProtocol protocol : config.protocols()) {
            for (ProtocolPort port : protocol.module().ports()) {
                protocol.settings()
                        .get(port.setting())
                        .forEach(url -> largest.merge(
                                port.label(protocol.name()), url.address().getPort(), Math::max));
            }
        }
        for (Setting setting : List.of(Setting.ADVERTISE, Setting.PUBLISHED_AT)) {
            for (String entry : setting == Setting.ADVERTISE ? advertise : publishedAt) {
                AdvertiseRule rule = AdvertiseRule.parse(entry);
                String start = "--" + setting.flag + " has \"" + entry + "\", ";
                if (!rule.portName().isEmpty() && !largest.containsKey(rule.portName())) {
                    errors.add(start + "but this member has only the ports " + String.join(", ", largest.keySet())
                            + ": correct the name, or turn its protocol on");
                } else if (largest.entrySet().stream()
                        .anyMatch(port -> rule.covers(port.getKey()) && rule.overflows(port.getValue()))) {
                    errors.add(start + "which leads to a port above " + ListenUrl.PORT_MAX + ": lower the offset");
                }
            }
        }
    }
}
