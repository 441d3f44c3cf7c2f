package io.althing.platform.settings;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.time.Duration;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Parses and formats durations in Go's notation, which etcd's flags and files use: `1h30m`,
/// `1.5s`, `500ms`, or a plain number of nanoseconds.
public final class GoDuration {
    private static final Pattern PART = Pattern.compile("(\\d+(?:\\.\\d*)?|\\.\\d+)(ns|us|µs|ms|s|m|h)");
    private static final Pattern WHOLE = Pattern.compile("(?:" + PART.pattern() + ")+");
    private static final int DIGITS_MAX = 30;

    private GoDuration() {}

    /// Parses a duration.
    ///
    /// @throws NumberFormatException if the text is not a duration, or exceeds 292 years
    public static Duration parse(String text) {
        if (text.length() > DIGITS_MAX) {
            throw new NumberFormatException(text.length() + " characters");
        }
        if (text.matches("\\d+")) {
            return Duration.ofNanos(Long.parseLong(text));
        }
        if (!WHOLE.matcher(text).matches()) {
            throw new NumberFormatException(text);
        }
        try {
            long nanos = 0;
            Matcher parts = PART.matcher(text);
            while (parts.find()) {
                nanos = Math.addExact(nanos, nanos(parts.group(1), nanos(parts.group(2))));
            }
            return Duration.ofNanos(nanos);
        } catch (ArithmeticException e) {
            throw new NumberFormatException(text);
        }
    }

    /// Converts a number of units to nanoseconds. It uses [BigDecimal] only for fractions, because
    /// loading that class takes longer than parsing all flags.
    private static long nanos(String number, long unit) {
        return number.contains(".")
                ? new BigDecimal(number)
                        .multiply(BigDecimal.valueOf(unit))
                        .setScale(0, RoundingMode.DOWN)
                        .longValueExact()
                : Math.multiplyExact(Long.parseLong(number), unit);
    }

    /// Formats a duration without its zero parts, such as `1m20s` or `1h`. Go would write `1h0m0s`,
    /// but parses both forms.
    public static String format(Duration duration) {
        long nanos = duration.toNanos();
        if (nanos == 0) {
            return "0s";
        }
        var text = new StringBuilder();
        for (String unit : List.of("h", "m", "s", "ms", "us", "ns")) {
            if (nanos >= nanos(unit)) {
                text.append(nanos / nanos(unit)).append(unit);
                nanos %= nanos(unit);
            }
        }
        return text.toString();
    }

    private static long nanos(String unit) {
        return switch (unit) {
            case "h" -> 3_600_000_000_000L;
            case "m" -> 60_000_000_000L;
            case "s" -> 1_000_000_000L;
            case "ms" -> 1_000_000L;
            case "ns" -> 1L;
            default -> 1_000L; // us, in either spelling
        };
    }
}
