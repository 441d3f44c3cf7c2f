package io.althing.feature.kubernetes.cel;

import io.althing.feature.kubernetes.object.NameFormat;
import io.netty.util.NetUtil;
import java.math.BigDecimal;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.LocalDate;
import java.time.OffsetDateTime;
import java.util.Base64;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/// Checks the string formats, such as `uuid` or `date-time`, that schemas and CEL expressions can
/// name.
public final class StringFormats {
    private static final String HOST_PART = "[\\p{L}\\d](?:[-\\p{L}\\d]{0,61}[\\p{L}\\d])?";
    private static final String BYTE = "\\s*(?:25[0-5]|2[0-4]\\d|1\\d\\d|[1-9]?\\d)\\s*";
    private static final String HEX = "0123456789abcdef";
    private static final Pattern UUID_FORM =
            Pattern.compile("[\\da-f]{8}-?[\\da-f]{4}-?(.)[\\da-f]{3}-?(.)[\\da-f]{3}-?[\\da-f]{12}");
    private static final Pattern DURATION_PART =
            Pattern.compile("(\\d{1,19}(?:\\.\\d{0,19})?|\\.\\d{1,19})(ns|us|µs|μs|ms|s|m|h|d|w)");
    private static final Map<String, Long> NANOS = Map.ofEntries(
            Map.entry("ns", 1L),
            Map.entry("ms", 1_000_000L),
            Map.entry("s", 1_000_000_000L),
            Map.entry("m", 60_000_000_000L),
            Map.entry("h", 3_600_000_000_000L),
            Map.entry("d", 86_400_000_000_000L),
            Map.entry("w", 604_800_000_000_000L));

    private static final Predicate<String> DNS_LABEL = named(NameFormat.DNS_LABEL);
    private static final Predicate<String> DNS_1035_LABEL = named(NameFormat.DNS_1035_LABEL);
    private static final Predicate<String> DNS_SUBDOMAIN = named(NameFormat.DNS_SUBDOMAIN);

    /// The checks by the value of `format` in a schema, with hyphens removed.
    private static final Map<String, Predicate<String>> OF_SCHEMAS = Map.ofEntries(
            Map.entry("bsonobjectid", form(24, Pattern.compile("\\p{XDigit}{24}"))),
            Map.entry("uri", parsed(NetworkFunctions::url)),
            Map.entry("email", form(320, Pattern.compile("(?:[^<>]*<)?[^@\\s<>]+@[^@\\s<>]+>?"))),
            Map.entry("hostname", form(255, Pattern.compile(HOST_PART + "(?:\\." + HOST_PART + ")*"))),
            Map.entry("ipv4", text -> text.contains(".") && NetUtil.isValidIpV4Address(text)),
            Map.entry("ipv6", form(45, Pattern.compile("[\\p{XDigit}:.]+")).and(NetUtil::isValidIpV6Address)),
            Map.entry("cidr", parsed(NetworkFunctions.Cidr::parse)),
            Map.entry(
                    "mac",
                    form(
                            59,
                            Pattern.compile("\\p{XDigit}{2}(?:[:-]\\p{XDigit}{2}){5}(?:(?:[:-]\\p{XDigit}{2}){2}|"
                                    + "(?:[:-]\\p{XDigit}{2}){14})?|\\p{XDigit}{4}(?:\\.\\p{XDigit}{4}){2,3}"))),
            Map.entry("uuid", uuid(HEX, HEX)),
            Map.entry("uuid3", uuid("3", HEX)),
            Map.entry("uuid4", uuid("4", "89ab")),
            Map.entry("uuid5", uuid("5", "89ab")),
            Map.entry("isbn", text -> isIsbn(text, 10) || isIsbn(text, 13)),
            Map.entry("isbn10", text -> isIsbn(text, 10)),
            Map.entry("isbn13", text -> isIsbn(text, 13)),
            Map.entry("creditcard", StringFormats::isCardNumber),
            Map.entry("ssn", form(11, Pattern.compile("\\d{3}[- ]\\d{2}[- ]\\d{4}"))),
            Map.entry("hexcolor", form(7, Pattern.compile("#?(?:\\p{XDigit}{3}){1,2}"))),
            Map.entry("rgbcolor", form(100, Pattern.compile("rgb\\(" + BYTE + "," + BYTE + "," + BYTE + "\\)"))),
            Map.entry("byte", parsed(text -> Base64.getDecoder().decode(text)).and(text -> text.length() % 4 == 0)),
            Map.entry("date", parsed(LocalDate::parse)),
            Map.entry("datetime", parsed(OffsetDateTime::parse)),
            Map.entry("duration", parsed(StringFormats::duration)),
            Map.entry("k8sshortname", DNS_LABEL),
            Map.entry("k8slongname", DNS_SUBDOMAIN));

    /// The checks by their names in CEL's `format` library.
    static final Map<String, Predicate<String>> NAMED = Map.ofEntries(
            Map.entry("dns1123Label", DNS_LABEL),
            Map.entry("dns1123Subdomain", DNS_SUBDOMAIN),
            Map.entry("dns1035Label", DNS_1035_LABEL),
            Map.entry("dns1123LabelPrefix", prefix(DNS_LABEL)),
            Map.entry("dns1123SubdomainPrefix", prefix(DNS_SUBDOMAIN)),
            Map.entry("dns1035LabelPrefix", prefix(DNS_1035_LABEL)),
            Map.entry("qualifiedName", named(NameFormat.QUALIFIED_NAME)),
            Map.entry("labelValue", named(NameFormat.LABEL_VALUE)),
            Map.entry("uri", text -> matches("uri", text)),
            Map.entry("uuid", text -> matches("uuid", text)),
            Map.entry("byte", text -> matches("byte", text)),
            Map.entry("date", text -> matches("date", text)),
            Map.entry("datetime", text -> matches("datetime", text)));

    private StringFormats() {}

    /// Returns whether a string matches the `format` of a schema. As in Kubernetes, an unknown
    /// format accepts every string.
    public static boolean matches(String format, String text) {
        return OF_SCHEMAS.getOrDefault(format.replace("-", ""), _ -> true).test(text);
    }

    /// Returns whether a text is a network in CIDR notation whose host bits are zero.
    public static boolean isNetwork(String text) {
        return matches("cidr", text)
                && NetworkFunctions.Cidr.parse(text).masked().toString().equals(text);
    }

    /// Returns whether both texts are networks in CIDR notation, and the first is a part of the
    /// second that is smaller than it.
    public static boolean isSubnet(String inner, String outer) {
        if (!matches("cidr", inner) || !matches("cidr", outer)) {
            return false;
        }
        var part = NetworkFunctions.Cidr.parse(inner);
        var whole = NetworkFunctions.Cidr.parse(outer);
        return whole.contains(part) && part.bits() > whole.bits();
    }

    private static Predicate<String> form(int lengthMax, Pattern pattern) {
        return text -> text.length() <= lengthMax && pattern.matcher(text).matches();
    }

    private static Predicate<String> named(NameFormat format) {
        return text -> format.errors(text).isEmpty();
    }

    private static Predicate<String> prefix(Predicate<String> whole) {
        return text ->
                whole.test(text.length() > 1 && text.endsWith("-") ? text.substring(0, text.length() - 1) + "a" : text);
    }

    /// Returns a check for UUIDs.
    ///
    /// @param version the digits that the third group may begin with
    /// @param variant the digits that the fourth group may begin with
    private static Predicate<String> uuid(String version, String variant) {
        return text -> {
            Matcher parts = UUID_FORM.matcher(text.toLowerCase(Locale.ROOT));
            return parts.matches() && version.contains(parts.group(1)) && variant.contains(parts.group(2));
        };
    }

    private static Predicate<String> parsed(Function<String, Object> parse) {
        return text -> isAccepted(text, parse);
    }

    static boolean isAccepted(String text, Function<String, Object> parse) {
        try {
            return parse.apply(text) != null;
        } catch (IllegalArgumentException | DateTimeException | ArithmeticException e) {
            return false;
        }
    }

    private static boolean isIsbn(String text, int length) {
        String digits = text.replaceAll("[\\s-]", "");
        return digits.matches(length == 10 ? "\\d{9}[\\dX]" : "\\d{13}")
                && IntStream.range(0, length)
                                        .map(i -> Math.min(10, digits.charAt(i) - '0')
                                                * (length == 10 ? i + 1 : 1 + i % 2 * 2))
                                        .sum()
                                % (length == 10 ? 11 : 10)
                        == 0;
    }

    private static boolean isCardNumber(String text) {
        String digits = text.replaceAll("\\D", "");
        return digits.matches("\\d{13,16}")
                && IntStream.range(0, digits.length())
                                        .map(i -> (digits.charAt(digits.length() - 1 - i) - '0') << (i % 2))
                                        .map(each -> each / 10 + each % 10)
                                        .sum()
                                % 10
                        == 0;
    }

    /// Parses a duration in the syntax of Go, such as `-1.5h` or `1m30s`, as CEL's `duration` does.
    static Duration goDuration(String text) {
        if (text.contains("d") || text.contains("w")) {
            throw new IllegalArgumentException("the largest unit of a duration is h");
        }
        return duration(text);
    }

    /// Parses a string with the format `duration`, which also has the units `d` and `w`.
    static Duration duration(String text) {
        Matcher part = DURATION_PART.matcher(text);
        long nanos = 0;
        for (int at = text.startsWith("-") || text.startsWith("+") ? 1 : 0; !text.equals("0"); at = part.end()) {
            if (text.length() > 100 || !part.region(at, text.length()).lookingAt()) {
                throw new IllegalArgumentException("the text is not a duration such as 1h30m");
            }
            nanos = Math.addExact(
                    nanos,
                    new BigDecimal(part.group(1))
                            .multiply(BigDecimal.valueOf(NANOS.getOrDefault(part.group(2), 1_000L)))
                            .toBigInteger()
                            .longValueExact());
            if (part.end() == text.length()) {
                break;
            }
        }
        return Duration.ofNanos(text.startsWith("-") ? -nanos : nanos);
    }
}
