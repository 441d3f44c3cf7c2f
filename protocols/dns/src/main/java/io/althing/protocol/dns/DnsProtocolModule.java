package io.althing.protocol.dns;

import io.althing.feature.registry.state.datacenter.RegistryLocation;
import io.althing.platform.Datacenters;
import io.althing.platform.Protocol;
import io.althing.platform.ProtocolContext;
import io.althing.platform.ProtocolModule;
import io.althing.platform.TargetNetworks;
import io.althing.platform.settings.ListenUrl;
import io.althing.platform.settings.ProtocolPort;
import io.althing.platform.settings.ProtocolSetting;
import io.althing.platform.settings.ProtocolSettings;
import io.althing.platform.team.TeamNames;
import io.althing.protocol.dns.answer.DnsOptions;
import io.althing.protocol.dns.answer.DnsResponder;
import io.althing.protocol.dns.answer.Recursors;
import io.althing.protocol.dns.answer.SourceLimits;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/// Declares the name, the settings and the ports of the DNS protocol, and starts the protocol.
public final class DnsProtocolModule implements ProtocolModule {
    static final ProtocolSetting<List<ListenUrl>> LISTEN_UDP =
            ProtocolSetting.udp("listen-udp", 8600, "where DNS queries arrive over UDP");
    static final ProtocolSetting<List<ListenUrl>> LISTEN_TCP =
            ProtocolSetting.tcp("listen-tcp", 8600, "where DNS queries arrive over TCP");
    static final ProtocolSetting<List<String>> DOMAINS = new ProtocolSetting<>(
            "domains",
            "consul,althing",
            "domains that are served, separated by commas; the first is in responses to reverse lookups",
            DnsProtocolModule::parseDomains);
    static final ProtocolSetting<Duration> TTL = ProtocolSetting.duration(
            "ttl", "0s", Duration.ZERO, "how long resolvers may keep a response, in whole seconds");
    static final ProtocolSetting<Integer> UDP_LIMIT = ProtocolSetting.number(
            "udp-limit",
            SourceLimits.PER_SECOND_DEFAULT,
            1,
            Integer.MAX_VALUE,
            "most responses a second over UDP to a network (/24, or /56 for IPv6); others are referred to TCP");

    static final ProtocolSetting<List<InetSocketAddress>> RECURSORS = new ProtocolSetting<>(
            "recursors", "", "resolvers for other names, as IP or IP:PORT, separated by commas", Recursors::parse);
    static final ProtocolSetting<TargetNetworks> RECURSION_NETWORKS = new ProtocolSetting<>(
            "recursion-networks",
            "",
            "networks whose clients may ask for other names, besides this machine",
            TargetNetworks::parse);

    @Override
    public String name() {
        return "dns";
    }

    @Override
    public List<ProtocolSetting<?>> settings() {
        return List.of(LISTEN_UDP, LISTEN_TCP, DOMAINS, TTL, UDP_LIMIT, RECURSORS, RECURSION_NETWORKS);
    }

    @Override
    public Map<ProtocolSetting<?>, ProtocolSetting<?>> prerequisites() {
        return Map.of(RECURSION_NETWORKS, RECURSORS);
    }

    @Override
    public List<ProtocolPort> ports() {
        return List.of(
                ProtocolPort.of(LISTEN_TCP).withHint("name server ", "", " or ").withVariable("DNS_SERVER", "", ""),
                ProtocolPort.of(LISTEN_UDP));
    }

    private static List<String> parseDomains(String value) {
        List<String> domains = List.of(value.split(",", -1));
        for (String domain : domains) {
            if (!domain.matches("[a-z0-9-]{1,63}(\\.[a-z0-9-]{1,63}){0,3}")) {
                throw new IllegalArgumentException(
                        "has \"" + domain + "\" where a domain such as consul or svc.example.com is expected");
            }
        }
        return domains;
    }

    @Override
    public TeamNames teamNames() {
        return TeamNames.of("DNS has no login. Run an agent as a user of the team, or admit all DNS clients with "
                + "the role {team}:reader.");
    }

    @Override
    public Protocol start(ProtocolContext context, ProtocolSettings settings) {
        var current = new CurrentQuery(context);
        var directory =
                new RegistryDirectory(context, context.authentication(name()), RegistryLocation.LOCAL, current::reads);
        var options = DnsOptions.of(
                settings.get(DOMAINS),
                Datacenters.of(context).local(),
                settings.get(TTL).toSeconds());
        int salt = (int) context.member().randomId();
        var responder = new DnsResponder(directory, options);
        return new DnsProtocol(
                context,
                responder,
                responder.recursors(settings.get(RECURSORS), settings.get(RECURSION_NETWORKS)),
                new SourceLimits(settings.get(UDP_LIMIT), salt, System.nanoTime()),
                current);
    }
}
