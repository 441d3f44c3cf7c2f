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
import org.jspecify.annotations.Nullable;

/// Protects an HTTP port from web pages, which reach whatever their browser can reach: by a name that
/// they make point to loopback (DNS rebinding), or by a request to another site.
///
/// @param hosts the host names that requests may be for, or `*`. If there is none, a port on loopback
///     accepts `localhost`, IP addresses, on Linux the machine's name, and `ownNames`. Other ports accept
///     all names
/// @param ownNames the names under which this process is announced, in lower case
/// @param origins whose pages may send requests, or `*`
public record BrowserRules(List<String> hosts, List<String> ownNames, List<String> origins) {
    private static final Set<String> READING_METHODS = Set.of("GET", "HEAD", "OPTIONS");
    private static final String MACHINE = machineName();

    /// The response to a request that is not served.
    public record Denial(int status, String text) {}

    public BrowserRules {
        hosts = hosts.stream().map(host -> host.toLowerCase(Locale.ROOT)).toList();
        ownNames = List.copyOf(ownNames);
        origins = List.copyOf(origins);
    }

    /// Returns why a request is refused; null if it is not.
    ///
    /// @param headers returns the value of a header, or null
    /// @param listening the address of the port
    /// @param isEncrypted a name that an attacker points here has no certificate, so TLS needs no list
    public @Nullable Denial check(
            String method, Function<String, @Nullable String> headers, SocketAddress listening, boolean isEncrypted) {
        String host = valueOf(headers, "Host");
        if (!isEncrypted && !isAllowedHost(hostName(host), listening)) {
            return new Denial(
                    421,
                    "host is not on --host-whitelist: connect to an IP address, or list all names that clients use"
                            + " in that flag\n");
        }
        String origin = headers.apply("Origin");
        if (origin != null && (allowsOrigin(origin) || origin.endsWith("://" + host))) {
            return null;
        }
        // Browsers send a simple POST without a preflight request: the page cannot read the response, but
        // the request has an effect. They open WebSockets for every page and let it read them.
        boolean hasEffect = !READING_METHODS.contains(method) || headers.apply("Upgrade") != null;
        // An image or a script has no origin, and some protocols change something at a GET.
        boolean isEmbedded = valueOf(headers, "Sec-Fetch-Site").endsWith("-site")
                && !valueOf(headers, "Sec-Fetch-Dest").equals("document");
        return (origin != null && hasEffect) || isEmbedded ? new Denial(403, "origin is not in --cors\n") : null;
    }

    /// Whether the pages of an origin may send requests and read the responses.
    public boolean allowsOrigin(String origin) {
        return origins.contains("*") || origins.contains(origin);
    }

    private static String valueOf(Function<String, @Nullable String> headers, String name) {
        String value = headers.apply(name);
        return value == null ? "" : value;
    }

    private boolean isAllowedHost(String name, SocketAddress listening) {
        if (!hosts.isEmpty()) {
            return hosts.contains("*") || hosts.contains(name);
        }
        boolean isLoopback =
                listening instanceof InetSocketAddress tcp && tcp.getAddress().isLoopbackAddress();
        // A browser always sends a name, and never asks DNS for one below localhost.
        return !isLoopback
                || name.isEmpty()
                || name.equals("localhost")
                || name.endsWith(".localhost")
                || NetUtil.isValidIpV4Address(name)
                || NetUtil.isValidIpV6Address(name)
                || name.equals("localhost.localdomain")
                || ownNames.contains(name)
                || name.equals(MACHINE);
    }

    /// Returns the name of this machine, which often stands for loopback; empty if it is not known. This asks no DNS
    /// server, which could take long.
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
