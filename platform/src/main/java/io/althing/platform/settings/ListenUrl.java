package io.althing.platform.settings;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/// An address on which a protocol listens, such as `tls://0.0.0.0:2181`. The scheme is required, so
/// that no port is left unencrypted by accident.
///
/// @param address the host and port, not yet resolved; port 0 chooses any free port
public record ListenUrl(Transport transport, InetSocketAddress address) {
    public static final int PORT_MAX = 65_535;

    /// The network protocol of a port, which the scheme of the URL names.
    public enum Transport {
        TCP,
        /// TCP with TLS.
        TLS,
        UDP;

        private String scheme() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    static List<ListenUrl> parseTcp(String value) {
        return parse(value, Set.of(Transport.TCP, Transport.TLS), "tcp://host:port or tls://host:port");
    }

    static List<ListenUrl> parseUdp(String value) {
        return parse(value, Set.of(Transport.UDP), "udp://host:port");
    }

    /// Parses a comma-separated list of URLs. An empty value gives an empty list.
    private static List<ListenUrl> parse(String value, Set<Transport> allowed, String expected) {
        List<ListenUrl> urls = new ArrayList<>();
        for (String text : value.isBlank() ? new String[0] : value.split(",", -1)) {
            urls.add(parseOne(text.trim(), allowed, expected));
        }
        return List.copyOf(urls);
    }

    private static ListenUrl parseOne(String text, Set<Transport> allowed, String expected) {
        String message = "has \"" + text + "\" where " + expected + " is expected";
        URI uri;
        try {
            uri = URI.create(text);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(message, e);
        }
        String host = uri.getHost();
        for (Transport transport : allowed) {
            if (transport.scheme().equals(uri.getScheme())
                    && host != null
                    && uri.getPort() >= 0
                    && uri.getPort() <= PORT_MAX) {
                String bare = host.startsWith("[") ? host.substring(1, host.length() - 1) : host;
                return new ListenUrl(transport, InetSocketAddress.createUnresolved(bare, uri.getPort()));
            }
        }
        throw new IllegalArgumentException(message);
    }

    public boolean isEncrypted() {
        return transport == Transport.TLS;
    }

    /// Returns the URL.
    @Override
    public String toString() {
        String host = address.getHostString();
        return transport.scheme() + "://" + (host.contains(":") ? "[" + host + "]" : host) + ":" + address.getPort();
    }

    /// Returns the name of this machine, or `localhost` if it cannot be resolved.
    public static String localHostName() {
        try {
            return InetAddress.getLocalHost().getHostName();
        } catch (UnknownHostException _) {
            return "localhost";
        }
    }
}
