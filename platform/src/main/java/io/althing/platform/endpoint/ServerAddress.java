package io.althing.platform.endpoint;

import io.althing.platform.settings.ListenUrl;
import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// An address at which a client reaches one port of a member, directly or through a proxy.
///
/// @param scheme `http` or `https`; empty if it is not known. Only protocols on HTTP use it
/// @param host a name or an IP address, without brackets
/// @param path the prefix that a proxy expects, such as `/apollo`; empty if there is none
public record ServerAddress(String scheme, String host, int port, String path) {
    /// Matches a host name, an IPv4 address, or an IPv6 address in brackets. Unlike `java.net.URI`,
    /// it accepts underscores, which the names of containers often have.
    public static final String HOST = "[\\w.-]{1,253}|\\[[\\p{XDigit}:.]{2,45}]";

    private static final Pattern AUTHORITY = Pattern.compile("(" + HOST + ")(?::(\\d{1,5}))?");
    private static final Pattern URL = Pattern.compile("(https?)://([^/]+)((?:/[\\w.~%-]+)*)/?");

    /// Parses `host` or `host:port`, as in the header `Host`. Returns null if the text is neither.
    public static @Nullable ServerAddress ofAuthority(String scheme, String authority) {
        Matcher parts = AUTHORITY.matcher(authority);
        if (!parts.matches()) {
            return null;
        }
        int port = parts.group(2) == null ? defaultPort(scheme) : Integer.parseInt(parts.group(2));
        return port > ListenUrl.PORT_MAX ? null : new ServerAddress(scheme, bare(parts.group(1)), port, "");
    }

    /// Parses a URL with the scheme `http` or `https`. Returns null for any other text.
    public static @Nullable ServerAddress ofUrl(String url) {
        Matcher parts = URL.matcher(url);
        return parts.matches() && ofAuthority(parts.group(1), parts.group(2)) instanceof ServerAddress address
                ? address.withPath(parts.group(3))
                : null;
    }

    public static ServerAddress of(InetSocketAddress socket) {
        return new ServerAddress("", NetUtil.toAddressString(socket.getAddress()), socket.getPort(), "");
    }

    /// Removes the brackets from an IPv6 address.
    public static String bare(String host) {
        return host.startsWith("[") && host.endsWith("]") ? host.substring(1, host.length() - 1) : host;
    }

    /// Returns whether a host is `0.0.0.0` or `::`, in any spelling.
    public static boolean isWildcard(String host) {
        return host.matches("[0.:]+");
    }

    /// Returns whether a host is `localhost` or a loopback address. It resolves no name.
    public static boolean isLoopback(String host) {
        return NetUtil.createInetAddressFromIpAddressString(host) instanceof InetAddress address
                ? address.isLoopbackAddress()
                : ("." + host.toLowerCase(Locale.ROOT)).endsWith(".localhost");
    }

    private static int defaultPort(String scheme) {
        return scheme.equals("https") ? 443 : 80;
    }

    public ServerAddress withScheme(String other) {
        return new ServerAddress(other, host, port, path);
    }

    public ServerAddress withHost(String other) {
        return new ServerAddress(scheme, other, port, path);
    }

    public ServerAddress withPath(String other) {
        return new ServerAddress(scheme, host, port, other);
    }

    /// Returns the host as it stands in a URL, which has brackets around an IPv6 address.
    public String urlHost() {
        return host.contains(":") ? "[" + host + "]" : host;
    }

    /// Returns `host:port`.
    public String authority() {
        return urlHost() + ":" + port;
    }

    /// Returns the URL, without the port if that is the scheme's default.
    public String url() {
        return scheme + "://" + (port == defaultPort(scheme) ? urlHost() : authority()) + path;
    }

    /// Returns the URL with its port and without a path, as etcd's clients need it.
    public String origin() {
        return scheme + "://" + authority();
    }
}
