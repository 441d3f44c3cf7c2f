package io.althing.platform.endpoint;

import io.netty.util.NetUtil;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Protects an HTTP port from malicious web pages, which can send requests to anything that the
/// user's browser can reach. The rules block DNS rebinding, where an attacker points a host name at
/// loopback, and cross-site requests.
///
/// @param hosts the host names that requests may be addressed to, or `*` for all. An empty list
///     selects the defaults, and an entry `+NAME` adds a name to them. The defaults of a port on
///     loopback are `localhost`, IP addresses, `ownNames` and, on Linux, the machine's name. For
///     the other ports, see `guardsNetworks`
/// @param ownNames the names under which this process is announced, in lower case
/// @param origins the origins whose pages may send requests, or `*` for all
/// @param guardsNetworks selects the defaults of ports that are not on loopback. If false, they
///     accept all names. If true, they accept the defaults of loopback, and the names of containers
///     and of Kubernetes' Services
public record BrowserRules(List<String> hosts, List<String> ownNames, List<String> origins, boolean guardsNetworks) {
    /// Matches the names of containers and Services, which no stranger can register. Public top-level
    /// domains contain neither `-` nor `_`, unless they begin with `xn--`.
    private static final Pattern PRIVATE_NAME =
            Pattern.compile("[\\w-]+|.+\\.(svc|local|internal|default|podman|(?!xn--)[a-z0-9]*+[-_][\\w-]*+)\\.?");

    private static final Set<String> READING_METHODS = Set.of("GET", "HEAD", "OPTIONS");
    private static final String MACHINE = machineName();

    /// The HTTP status and the text with which to refuse a request.
    public record Denial(int status, String text) {}

    public BrowserRules {
        hosts = hosts.stream().map(host -> host.toLowerCase(Locale.ROOT)).toList();
        ownNames = List.copyOf(ownNames);
        origins = List.copyOf(origins);
    }

    /// Creates rules that check host names only on loopback.
    public BrowserRules(List<String> hosts, List<String> ownNames, List<String> origins) {
        this(hosts, ownNames, origins, false);
    }

    /// Returns the rules for a port whose clients must log in. A page under a foreign name has no
    /// credentials for it, so beyond loopback all names are accepted.
    public BrowserRules withLogins() {
        return new BrowserRules(hosts, ownNames, origins);
    }

    /// Checks a request. Returns the response with which to refuse it, or null if it is allowed.
    ///
    /// @param headers returns the value of a header, or null if the request lacks it
    /// @param listening the local address on which the port listens
    /// @param isEncrypted whether the connection uses TLS. The host name is then not checked,
    ///     because this server has no certificate for an attacker's name
    public @Nullable Denial check(
            String method, Function<String, @Nullable String> headers, SocketAddress listening, boolean isEncrypted) {
        String host = valueOf(headers, "Host");
        if (!isEncrypted && !isAllowedHost(hostName(host), listening)) {
            return new Denial(
                    421,
                    "host is not on --host-whitelist: connect to an IP address, or list all names that clients use"
                            + " in that flag" + (guardsNetworks ? ", or add this name to --advertise\n" : "\n"));
        }
        String origin = headers.apply("Origin");
        if (origin != null && (allowsOrigin(origin) || origin.endsWith("://" + host))) {
            return null;
        }
        // CORS alone is not enough. Browsers send a simple POST without a preflight request, so it has an effect
        // although the page cannot read the response. They also let any page open and read a WebSocket.
        boolean hasEffect = !READING_METHODS.contains(method) || headers.apply("Upgrade") != null;
        // A request for an image or a script has no Origin header, and in some protocols a GET changes state.
        boolean isEmbedded = valueOf(headers, "Sec-Fetch-Site").endsWith("-site")
                && !valueOf(headers, "Sec-Fetch-Dest").equals("document");
        return (origin != null && hasEffect) || isEmbedded ? new Denial(403, "origin is not in --cors\n") : null;
    }

    /// Returns whether the pages of an origin may send requests and read the responses.
    public boolean allowsOrigin(String origin) {
        return origins.contains("*") || origins.contains(origin);
    }

    private static String valueOf(Function<String, @Nullable String> headers, String name) {
        String value = headers.apply(name);
        return value == null ? "" : value;
    }

    private boolean isAllowedHost(String name, SocketAddress listening) {
        if (hosts.contains("+" + name)) {
            return true;
        }
        if (hosts.stream().anyMatch(host -> !host.startsWith("+"))) {
            return hosts.contains("*") || hosts.contains(name);
        }
        boolean isLoopback =
                listening instanceof InetSocketAddress tcp && tcp.getAddress().isLoopbackAddress();
        // An empty name is safe, because browsers always send one. Names below localhost are safe, because browsers
        // never resolve them through DNS.
        return (!isLoopback && (!guardsNetworks || PRIVATE_NAME.matcher(name).matches()))
                || name.isEmpty()
                || name.equals("localhost")
                || name.endsWith(".localhost")
                || NetUtil.isValidIpV4Address(name)
                || NetUtil.isValidIpV6Address(name)
                || name.equals("localhost.localdomain")
                || ownNames.contains(name)
                || name.equals(MACHINE);
    }

    /// Returns the host name of this machine, which often resolves to loopback, or an empty string
    /// if it is unknown. It avoids a DNS lookup, which could be slow.
    private static String machineName() {
        try {
            return Files.readString(Path.of("/proc/sys/kernel/hostname"))
                    .strip()
                    .toLowerCase(Locale.ROOT);
        } catch (IOException _) {
            return "";
        }
    }

    /// Returns the host name in a header or an address, in lower case and without the port.
    public static String hostName(String header) {
        String host = header.toLowerCase(Locale.ROOT);
        int end = host.startsWith("[") ? host.indexOf(']') + 1 : host.indexOf(':');
        return end > 0 ? host.substring(0, end) : host;
    }
}
