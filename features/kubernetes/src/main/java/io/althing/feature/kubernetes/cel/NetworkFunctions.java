package io.althing.feature.kubernetes.cel;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.althing.platform.program.Steps;
import io.netty.util.NetUtil;
import java.math.BigInteger;
import java.net.URI;
import java.net.URLDecoder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Defines the CEL functions for URLs, IP addresses and networks.
final class NetworkFunctions {
    private NetworkFunctions() {}

    /// A network in CIDR notation.
    ///
    /// @param bits the length of the prefix
    record Cidr(Ip ip, int bits) {
        static Cidr parse(String text) {
            int slash = text.indexOf('/');
            Ip ip = Ip.parse(text.substring(0, Math.max(0, slash)));
            String bits = text.substring(slash + 1);
            if (!bits.matches("0|[1-9]\\d{0,2}") || Integer.parseInt(bits) > ip.bits()) {
                throw new IllegalArgumentException("the prefix length is not valid");
            }
            return new Cidr(ip, Integer.parseInt(bits));
        }

        Cidr masked() {
            return new Cidr(
                    new Ip(ip.number().shiftRight(ip.bits() - bits).shiftLeft(ip.bits() - bits), ip.bits()), bits);
        }

        boolean contains(Cidr other) {
            return ip.bits() == other.ip.bits()
                    && bits <= other.bits
                    && new Cidr(other.ip, bits).masked().equals(masked());
        }

        @Override
        public String toString() {
            return ip + "/" + bits;
        }
    }

    /// An IP address.
    ///
    /// @param bits 32 for IPv4, and 128 for IPv6
    record Ip(BigInteger number, int bits) {
        private static final Pattern FORM = Pattern.compile(
                "(?:(?:0|[1-9]\\d{0,2})\\.){3}(?:0|[1-9]\\d{0,2})|[\\p{XDigit}]{0,4}:[\\p{XDigit}:.]{1,44}");

        static Ip parse(String text) {
            byte[] bytes = FORM.matcher(text).matches() ? NetUtil.createByteArrayFromIpAddressString(text) : null;
            if (bytes == null
                    || (bytes.length == 16
                            && new BigInteger(1, bytes).shiftRight(32).equals(BigInteger.valueOf(0xffff)))) {
                throw new IllegalArgumentException("the text is not an IP address");
            }
            return new Ip(new BigInteger(1, bytes), bytes.length * Byte.SIZE);
        }

        Cidr alone() {
            return new Cidr(this, bits);
        }

        boolean isIn(String... networks) {
            return Stream.of(networks).anyMatch(each -> Cidr.parse(each).contains(alone()));
        }

        @Override
        public String toString() {
            byte[] marked = number.setBit(bits).toByteArray();
            return NetUtil.bytesToIpAddress(Arrays.copyOfRange(marked, 1, marked.length));
        }
    }

    static void addTo(CelFunctions all) {
        all.parser("ip", "isIP", Ip.class, Ip::parse);
        all.unary(
                "ip.isCanonical",
                String.class,
                Boolean.class,
                text -> Ip.parse(text).toString().equals(text));
        all.unary(".family", Ip.class, Long.class, ip -> ip.bits() == 32 ? 4L : 6L);
        all.unary(".isUnspecified", Ip.class, Boolean.class, ip -> ip.number().signum() == 0);
        all.unary(".isLoopback", Ip.class, Boolean.class, ip -> ip.isIn("127.0.0.0/8", "::1/128"));
        all.unary(".isLinkLocalUnicast", Ip.class, Boolean.class, ip -> ip.isIn("169.254.0.0/16", "fe80::/10"));
        all.unary(".isLinkLocalMulticast", Ip.class, Boolean.class, ip -> ip.isIn("224.0.0.0/24", "ff02::/16"));
        all.unary(
                ".isGlobalUnicast",
                Ip.class,
                Boolean.class,
                ip -> !ip.isIn(
                        "0.0.0.0/32",
                        "255.255.255.255/32",
                        "127.0.0.0/8",
                        "169.254.0.0/16",
                        "224.0.0.0/4",
                        "::/127",
                        "fe80::/10",
                        "ff00::/8"));
        all.parser("cidr", "isCIDR", Cidr.class, Cidr::parse);
        all.unary(".ip", Cidr.class, Ip.class, Cidr::ip);
        all.unary(".masked", Cidr.class, Cidr.class, Cidr::masked);
        all.unary(".prefixLength", Cidr.class, Long.class, cidr -> (long) cidr.bits());
        all.binary(".containsIP", Cidr.class, Ip.class, Boolean.class, (cidr, ip) -> cidr.contains(ip.alone()));
        all.binary(
                ".containsIP",
                Cidr.class,
                String.class,
                Boolean.class,
                (cidr, ip) -> cidr.contains(Ip.parse(ip).alone()));
        all.binary(".containsCIDR", Cidr.class, Cidr.class, Boolean.class, Cidr::contains);
        all.binary(
                ".containsCIDR",
                Cidr.class,
                String.class,
                Boolean.class,
                (cidr, other) -> cidr.contains(Cidr.parse(other)));
        addUrls(all);
    }

    private static void addUrls(CelFunctions all) {
        all.parser("url", "isURL", URI.class, NetworkFunctions::url);
        all.unary(".getScheme", URI.class, String.class, url -> Objects.toString(url.getScheme(), ""));
        all.unary(".getHost", URI.class, String.class, NetworkFunctions::host);
        all.unary(".getHostname", URI.class, String.class, url -> host(url).replaceAll(":\\d*+$|[\\[\\]]", ""));
        all.unary(".getPort", URI.class, String.class, url -> url.getPort() < 0 ? "" : String.valueOf(url.getPort()));
        all.unary(".getEscapedPath", URI.class, String.class, url -> Objects.toString(url.getRawPath(), ""));
        all.add(".getQuery", Map.class, given -> query((URI) given.any(0), given.steps()), URI.class);
    }

    static URI url(String text) {
        URI url = URI.create(text.replace(" ", "%20"));
        if (!url.isAbsolute() && !text.startsWith("/")) {
            throw new IllegalArgumentException("the text is neither an absolute URL nor an absolute path");
        }
        return url;
    }

    private static String host(URI url) {
        String authority = Objects.toString(url.getAuthority(), "");
        return authority.substring(authority.lastIndexOf('@') + 1);
    }

    private static Map<String, List<String>> query(URI url, Steps steps) {
        String query = Objects.toString(url.getRawQuery(), "");
        steps.charge((long) CelValues.ELEMENT_STEPS * query.length());
        Map<String, List<String>> all = new LinkedHashMap<>();
        for (String pair : query.split("&", -1)) {
            String[] parts = pair.split("=", 2);
            if (!pair.isEmpty()) {
                all.computeIfAbsent(URLDecoder.decode(parts[0], UTF_8), _ -> new ArrayList<>())
                        .add(parts.length < 2 ? "" : URLDecoder.decode(parts[1], UTF_8));
            }
        }
        return all;
    }
}
