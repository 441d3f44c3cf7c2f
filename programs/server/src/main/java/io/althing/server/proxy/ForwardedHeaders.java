package io.althing.server.proxy;

import io.althing.platform.TargetNetworks;
import io.althing.platform.endpoint.ServerAddress;
import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// What a trusted proxy says about one request, in `Forwarded` (RFC 7239) or in the `X-Forwarded-`
/// headers. A text is empty if the proxy does not say it.
///
/// @param client the nearest address that is not a trusted proxy; null if the headers name none
/// @param scheme `http` or `https`
/// @param host the host that the client has dialled, possibly with a port
/// @param prefix the path that the proxy has removed, without a slash at its end
record ForwardedHeaders(@Nullable InetAddress client, String scheme, String host, String port, String prefix) {
    static final String STANDARD = "forwarded";
    static final String FOR = "x-forwarded-for";
    static final String HOST = "x-forwarded-host";
    static final String PROTO = "x-forwarded-proto";
    static final String PORT = "x-forwarded-port";
    static final String PREFIX = "x-forwarded-prefix";
    static final List<String> NAMES = List.of(STANDARD, FOR, HOST, PROTO, PORT, PREFIX);

    /// Matches one `name=value` of `Forwarded`, or nothing, and the separator that follows.
    private static final Pattern PAIR =
            Pattern.compile("\\G\\s*+(?:([\\w-]++)=(?:\"([^\"\\\\]*+)\"|([^\",;\\s]*+)))?\\s*+([,;]|$)");

    private static final Pattern NODE = Pattern.compile("\\[(.*)](?::[^:]*)?|([^:]*)(?::[^:]*)?");
    private static final int PREFIX_LENGTH_MAX = 256;

    /// Parses the headers of a request.
    ///
    /// @param headers returns all values of a header, in their order
    /// @throws IllegalArgumentException if a header is malformed, or if two contradict each other
    static ForwardedHeaders parse(Function<String, List<String>> headers, TargetNetworks proxies) {
        List<Map<String, String>> elements = elements(String.join(",", headers.apply(STANDARD)));
        List<String> ofStandard =
                elements.stream().map(each -> each.getOrDefault("for", "")).toList();
        int hop = clientHop(ofStandard, proxies);
        Map<String, String> standard = hop < 0 ? Map.of() : elements.get(hop);
        InetAddress client = hop < 0 ? null : address(ofStandard.get(hop));
        List<String> listed = items(headers.apply(FOR));
        if (!listed.isEmpty()) {
            InetAddress other = address(listed.get(clientHop(listed, proxies)));
            // A proxy that writes only one of the two headers passes the other one on from its client.
            if (standard.containsKey("for") && !Objects.equals(client, other)) {
                throw new IllegalArgumentException("the headers Forwarded and X-Forwarded-For name different clients");
            }
            client = other;
        }
        return new ForwardedHeaders(
                        client,
                        scheme(last(headers, PROTO, standard.getOrDefault("proto", ""))),
                        last(headers, HOST, standard.getOrDefault("host", "")),
                        last(headers, PORT, ""),
                        last(headers, PREFIX, "").replaceFirst("/$", ""))
                .validated();
    }

    private ForwardedHeaders validated() {
        if (!host.isEmpty() && ServerAddress.ofAuthority("", host) == null) {
            throw new IllegalArgumentException("the forwarded host is not valid");
        } else if (!port.isEmpty() && ServerAddress.ofAuthority("", "host:" + port) == null) {
            throw new IllegalArgumentException("the header X-Forwarded-Port is not valid");
        } else if (prefix.length() > PREFIX_LENGTH_MAX || !prefix.matches("(/[\\w.~%-]+)*")) {
            throw new IllegalArgumentException("the header X-Forwarded-Prefix is not a path such as /apollo");
        }
        return this;
    }

    private static String scheme(String proto) {
        return switch (proto.toLowerCase(Locale.ROOT)) {
            case "" -> "";
            case "http", "ws" -> "http";
            case "https", "wss" -> "https";
            default -> throw new IllegalArgumentException("the forwarded scheme is neither http nor https");
        };
    }

    private static List<Map<String, String>> elements(String header) {
        List<Map<String, String>> elements = new ArrayList<>();
        Map<String, String> element = new HashMap<>();
        Matcher pair = PAIR.matcher(header);
        while (pair.find()) {
            if (pair.group(1) != null) {
                element.put(
                        pair.group(1).toLowerCase(Locale.ROOT), pair.group(2) == null ? pair.group(3) : pair.group(2));
            }
            if (!pair.group(4).equals(";") && !element.isEmpty()) {
                elements.add(element);
                element = new HashMap<>();
            }
            if (pair.group(4).isEmpty()) {
                return elements;
            }
        }
        throw new IllegalArgumentException("the header Forwarded is malformed");
    }

    /// Each proxy appends the address from which it was called. So the list can be believed from its
    /// end up to the first address that is not a trusted proxy. Returns -1 for an empty list.
    private static int clientHop(List<String> nodes, TargetNetworks proxies) {
        int hop = nodes.size() - 1;
        while (hop > 0 && address(nodes.get(hop)) instanceof InetAddress sender && proxies.contains(sender)) {
            hop--;
        }
        return hop;
    }

    /// Parses an IP address with an optional port. Returns null for other texts, such as `unknown`.
    private static @Nullable InetAddress address(String node) {
        Matcher parts = NODE.matcher(node);
        String host = !parts.matches() ? node : parts.group(1) == null ? parts.group(2) : parts.group(1);
        return NetUtil.createInetAddressFromIpAddressString(host);
    }

    private static List<String> items(List<String> values) {
        return values.stream()
                .flatMap(value -> Arrays.stream(value.split(",", -1)))
                .map(String::strip)
                .filter(item -> !item.isEmpty())
                .toList();
    }

    private static String last(Function<String, List<String>> headers, String name, String otherwise) {
        List<String> items = items(headers.apply(name));
        return items.isEmpty() ? otherwise : items.getLast();
    }

    /// Returns the address that the client has dialled, or null if no valid host is known.
    ///
    /// @param ownScheme the scheme of the request as the member has received it
    /// @param ownHost the header `Host` of that request
    @Nullable
    ServerAddress dialled(String ownScheme, String ownHost) {
        String authority = host.isEmpty() ? ownHost : host;
        boolean hasPort = authority.lastIndexOf(':') > authority.lastIndexOf(']');
        ServerAddress address = ServerAddress.ofAuthority(
                scheme.isEmpty() ? ownScheme : scheme, hasPort || port.isEmpty() ? authority : authority + ":" + port);
        return address == null ? null : address.withPath(prefix);
    }
}
