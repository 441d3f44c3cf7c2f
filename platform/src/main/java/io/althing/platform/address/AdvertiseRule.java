package io.althing.platform.address;

import io.althing.platform.TargetNetworks;
import io.althing.platform.endpoint.ServerAddress;
import io.althing.platform.settings.ListenUrl;
import java.net.InetAddress;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// One entry of `--advertise` or `--published-at`, written as `[NETWORK=][PORT@]TARGET`.
///
/// @param network the clients to which the entry applies, as it was written; empty for all
/// @param clients the parsed network
/// @param portName the name of the port to which the entry applies; empty for all ports
/// @param target the address. Its port is 0 if each port keeps its number, and its scheme is empty
///     unless the entry is a URL
/// @param offset the number that is added to a port that keeps its number
public record AdvertiseRule(String network, TargetNetworks clients, String portName, ServerAddress target, int offset) {
    private static final Pattern FORM = Pattern.compile("(?:([^=]+)=)?(?:([a-z0-9-]+)@)?(.*)");
    private static final Pattern HOST =
            Pattern.compile("(" + ServerAddress.HOST + "|(?:\\p{XDigit}*:){2,7}\\p{XDigit}*)(?:\\+(\\d{1,5}))?");

    /// Parses one entry.
    ///
    /// @throws IllegalArgumentException if the entry is not valid. The caller puts the name of the
    ///     flag in front of the message
    public static AdvertiseRule parse(String text) {
        Matcher parts = FORM.matcher(text);
        if (!parts.matches()) {
            throw invalid(text);
        }
        String network = Optional.ofNullable(parts.group(1)).orElse("");
        String portName = Optional.ofNullable(parts.group(2)).orElse("");
        Matcher host = HOST.matcher(parts.group(3));
        boolean isHost = host.matches();
        ServerAddress target = isHost
                ? new ServerAddress("", ServerAddress.bare(host.group(1)), 0, "")
                : Optional.ofNullable(ServerAddress.ofUrl(parts.group(3)))
                        .orElse(ServerAddress.ofAuthority("", parts.group(3)));
        if (target == null || !isHost && target.port() == 0) {
            throw invalid(text);
        } else if (ServerAddress.isWildcard(target.host())) {
            throw new IllegalArgumentException("has the wildcard \"" + text + "\", to which no client can connect:"
                    + " give a name or an address of this machine, or omit the setting");
        } else if (!isHost && target.scheme().isEmpty() && portName.isEmpty()) {
            throw new IllegalArgumentException("has \"" + text + "\", but each protocol has its own port: give only"
                    + " the host, or name the port as in redis@" + target.authority());
        }
        int offset = isHost && host.group(2) != null ? Integer.parseInt(host.group(2)) : 0;
        return new AdvertiseRule(network, TargetNetworks.parse(network), portName, target, offset);
    }

    private static IllegalArgumentException invalid(String text) {
        return new IllegalArgumentException("has \"" + text + "\" where [NETWORK=][PORT@] is expected before HOST,"
                + " HOST+OFFSET, HOST:PORT or a URL with http or https");
    }

    /// Returns the address that the best rule gives a client for a port. The rule with the longest
    /// network is the best, and among equals the rule that names the port.
    ///
    /// @param client null to consider only the rules without a network
    public static Optional<ServerAddress> choose(
            List<AdvertiseRule> rules, MemberPorts.Port port, @Nullable InetAddress client) {
        return rules.stream()
                .filter(rule -> rule.covers(port.name()))
                .filter(rule -> rule.network.isEmpty() || client != null && rule.clients.contains(client))
                .max(Comparator.comparingInt(AdvertiseRule::prefixBits).thenComparing(rule -> !rule.portName.isEmpty()))
                .map(rule -> rule.addressOf(port));
    }

    private int prefixBits() {
        return network.isEmpty() ? -1 : clients.networks().getFirst().bits();
    }

    public boolean covers(String port) {
        return portName.isEmpty() || portName.equals(port);
    }

    /// Returns whether the offset leads a port beyond the largest port number.
    public boolean overflows(int port) {
        return port + offset > ListenUrl.PORT_MAX;
    }

    private ServerAddress addressOf(MemberPorts.Port port) {
        // A URL describes an HTTP proxy. gRPC's clients cannot add a path to their calls.
        boolean fitsUrl = port.isHttp()
                || port.name().equals(MemberPorts.CLIENT_PORT) && target.path().isEmpty();
        if (target.port() == 0 || portName.isEmpty() && !fitsUrl) {
            return new ServerAddress(port.scheme(), target.host(), port.number() + offset, "");
        }
        return target.scheme().isEmpty() ? target.withScheme(port.scheme()) : target;
    }
}
