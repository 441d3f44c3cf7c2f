package io.althing.feature.registry.service.healthcheck.probe;

import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The parsed target of a health check. It has its own parser, because [URI] rejects many targets
/// that Consul accepts: a host with an underscore, a missing host, or a space in the path.
///
/// @param scheme the scheme in lower case; empty if there is none
/// @param login `user:password`, still URL-encoded; empty if there is none
/// @param authority the host and the port as they were written
/// @param host a host name or an IP address, without brackets
/// @param path the URL-encoded path with the query, which for gRPC names the service; empty if
///     there is none
record ProbeTarget(String scheme, String login, String authority, String host, int port, String path) {
    private static final int HTTP_PORT = 80;
    private static final int HTTPS_PORT = 443;
    private static final int PORT_MAX = 65_535;

    private static final Pattern PARTS = Pattern.compile("(?:(?<scheme>[A-Za-z][A-Za-z0-9+.-]*)://)?"
            + "(?:(?<login>[^/?#]*)@)?+"
            + "(?<authority>(?:\\[(?<ipv6>[^\\]/]*)]|(?<name>[^:/?#]*))(?::(?<port>\\d{0,5}))?)"
            + "(?<path>[/?][^#]*)?(?:#.*)?");

    private static final Pattern NOT_IN_URL = Pattern.compile("[^\\w.~!$&'()*+,;=:@/?#%-]|%(?!\\p{XDigit}{2})");
    private static final Pattern ABSOLUTE = Pattern.compile("[A-Za-z][A-Za-z0-9+.-]*:");

    /// The hosts that are treated as `localhost`, as Go programs treat them.
    private static final Set<String> THIS_MACHINE = Set.of("", "0.0.0.0", "::");

    /// Parses the target of a check.
    ///
    /// @param text a URL, or `host:port` with an optional path
    /// @throws IllegalArgumentException if the text is not valid. The message does not quote the
    ///     text, which may contain a password
    static ProbeTarget parse(String text) {
        Matcher parts = PARTS.matcher(text);
        int port = parts.matches() ? port(parts) : 0;
        if (port <= 0 || port > PORT_MAX) {
            throw new IllegalArgumentException(
                    "the target has no port, or is not valid: write host:port, or a URL such as http://host/path");
        }
        String host = part(parts, "ipv6") + part(parts, "name");
        return new ProbeTarget(
                part(parts, "scheme").toLowerCase(Locale.ROOT),
                part(parts, "login"),
                part(parts, "authority"),
                THIS_MACHINE.contains(host) ? "localhost" : host,
                port,
                encoded(part(parts, "path")));
    }

    private static String part(Matcher parts, String name) {
        return Objects.requireNonNullElse(parts.group(name), "");
    }

    private static int port(Matcher parts) {
        if (!part(parts, "port").isEmpty()) {
            return Integer.parseInt(part(parts, "port"));
        }
        return switch (part(parts, "scheme").toLowerCase(Locale.ROOT)) {
            case "http" -> HTTP_PORT;
            case "https" -> HTTPS_PORT;
            default -> 0;
        };
    }

    private static String encoded(String path) {
        HexFormat hex = HexFormat.of().withPrefix("%").withUpperCase();
        return NOT_IN_URL
                .matcher(path)
                .replaceAll(found -> hex.formatHex(found.group().getBytes(StandardCharsets.UTF_8)));
    }

    /// Returns the path for an HTTP request, which always begins with a slash.
    String absolutePath() {
        return path.startsWith("/") ? path : "/" + path;
    }

    /// Resolves the `Location` header of a redirect against this target.
    ///
    /// @throws IllegalArgumentException if the location is not valid
    ProbeTarget resolve(String location) {
        if (location.startsWith("//")) {
            return parse(scheme + ":" + location);
        }
        if (ABSOLUTE.matcher(location).lookingAt()) {
            return parse(location);
        }
        URI base = URI.create("http://host" + absolutePath());
        // For a location with only a query, keep the path: URI follows RFC 2396 and would drop its last part.
        URI next = base.resolve(encoded(location.startsWith("?") ? base.getRawPath() + location : location));
        String query = next.getRawQuery() == null ? "" : "?" + next.getRawQuery();
        return new ProbeTarget(scheme, login, authority, host, port, next.getRawPath() + query);
    }

    /// Returns the host, port and path, and never the password.
    @Override
    public String toString() {
        return authority + path;
    }
}
