package io.althing.format.hcl.function;

import io.althing.format.hcl.value.Type;
import io.althing.format.hcl.value.Value;
import io.althing.format.hcl.value.ValueException;
import java.math.BigDecimal;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// HCL's functions for timestamps in RFC 3339 format, such as `timeadd` and `formatdate`.
final class TimeFunctions {
    private static final DateTimeFormatter RFC_3339 =
            DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ssXXX", Locale.ROOT);

    /// The groups are the time, its fraction without the digits beyond nanoseconds, and its offset.
    private static final Pattern TIME =
            Pattern.compile("(\\d{4}-\\d\\d-\\d\\dT\\d\\d:\\d\\d:\\d\\d)(?:([.,]\\d{1,9})\\d*)?(Z|[-+]\\d\\d:\\d\\d)");

    private static final Pattern SPAN = Pattern.compile("\\G(\\d+\\.?\\d*|\\.\\d+)(ns|us|µs|μs|ms|s|m|h)");
    private static final Pattern FIELD = Pattern.compile("''|'((?:[^']|'')*+)'|([A-Za-z])\\2*|'");
    private static final Map<String, Long> NANOS = Map.ofEntries(
            Map.entry("ns", 1L),
            Map.entry("us", 1000L),
            Map.entry("µs", 1000L),
            // The micro sign above and this Greek letter look alike.
            Map.entry("μs", 1000L),
            Map.entry("ms", 1_000_000L),
            Map.entry("s", 1_000_000_000L),
            Map.entry("m", 60_000_000_000L),
            Map.entry("h", 3_600_000_000_000L));

    private TimeFunctions() {}

    static void addTo(Map<String, Builtin> table) {
        table.put("timestamp", Builtin.text("", _ -> RFC_3339.format(OffsetDateTime.now(ZoneOffset.UTC))));
        table.put(
                "timeadd",
                Builtin.text("ss", given -> RFC_3339.format(time(given.text(0)).plusNanos(nanos(given.text(1))))));
        table.put(
                "timecmp",
                Builtin.of(
                        "ss",
                        Type.NUMBER,
                        given -> Value.of(Integer.signum(time(given.text(0))
                                .toInstant()
                                .compareTo(time(given.text(1)).toInstant())))));
        table.put("formatdate", Builtin.text("ss", given -> {
            OffsetDateTime time = time(given.text(1));
            return FIELD.matcher(given.text(0))
                    .replaceAll(field -> Matcher.quoteReplacement(
                            field.group(1) != null ? field.group(1).replace("''", "'") : field(field.group(), time)));
        }));
    }

    private static OffsetDateTime time(String text) {
        Matcher parts = TIME.matcher(text);
        CallArguments.require(parts.matches(), "expected a time such as 2030-01-31T12:00:00Z");
        CallArguments.require(
                parts.group(2) == null || parts.group(2).startsWith("."), "a decimal comma is not supported");
        CallArguments.require(
                parts.group(3).equals("Z") || parts.group(3).substring(1).compareTo("18:00") <= 0,
                "an offset of more than 18 hours is not supported");
        return OffsetDateTime.parse(parts.group(1) + Objects.toString(parts.group(2), "") + parts.group(3));
    }

    private static long nanos(String duration) {
        String text = duration.replaceFirst("^[-+]", "");
        BigDecimal sum = BigDecimal.ZERO;
        int end = 0;
        for (Matcher span = SPAN.matcher(text); span.find(); end = span.end()) {
            sum = sum.add(
                    new BigDecimal(span.group(1)).multiply(BigDecimal.valueOf(NANOS.getOrDefault(span.group(2), 0L))));
        }
        CallArguments.require(
                text.equals("0") || (end > 0 && end == text.length()), "expected a duration such as 1h30m");
        return (duration.startsWith("-") ? sum.negate() : sum).toBigInteger().longValueExact();
    }

    private static String field(String field, OffsetDateTime time) {
        String pattern = switch (field) {
            case "''", "MMMM", "MMM", "MM", "M", "EEEE", "EEE", "mm", "m", "ss", "s" -> field;
            case "YYYY", "YY" -> field.replace('Y', 'u');
            case "DD", "D", "HH", "H" -> field.toLowerCase(Locale.ROOT);
            case "hh", "h" -> field.toUpperCase(Locale.ROOT);
            case "AA" -> time.getHour() < 12 ? "'AM'" : "'PM'";
            case "aa" -> time.getHour() < 12 ? "'am'" : "'pm'";
            case "ZZZZZ" -> "xxx";
            case "ZZZZ" -> "xx";
            case "ZZZ" -> time.getOffset().equals(ZoneOffset.UTC) ? "'UTC'" : "xx";
            case "Z" -> "XXX";
            default -> throw new ValueException(field + " is not a field of a date; put text in single quotes");
        };
        return DateTimeFormatter.ofPattern(pattern, Locale.US).format(time);
    }
}
