package io.althing.cli.terminal;

import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.time.format.ResolverStyle;
import java.time.temporal.ChronoUnit;
import java.time.temporal.TemporalAccessor;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Formats and parses times.
public final class InstantFormat {
    private static final Pattern AGO = Pattern.compile("(\\d{1,9})([smhdw])");
    private static final DateTimeFormatter WRITTEN = DateTimeFormatter.ofPattern(
                    "[uuuu-MM-dd'T'HH:mm[:ss[.SSSSSS][.SSS]]XXX][uuuu-MM-dd'T'HH:mm[:ss]][uuuu-MM-dd]")
            .withResolverStyle(ResolverStyle.STRICT);

    private InstantFormat() {}

    /// Parses a point in time. The text is either a duration before `now`, such as `15m`, `2h` or
    /// `3d`, or a date with an optional time and zone.
    ///
    /// @param zone the time zone to use if the text has none
    /// @throws IllegalArgumentException if the text has neither form
    public static Instant read(String text, Instant now, ZoneId zone) {
        Matcher ago = AGO.matcher(text);
        if (ago.matches()) {
            return now.minus(unit(ago.group(2)).multipliedBy(Long.parseLong(ago.group(1))));
        }
        try {
            TemporalAccessor read = WRITTEN.parseBest(text, OffsetDateTime::from, LocalDateTime::from, LocalDate::from);
            return switch (read) {
                case OffsetDateTime time -> time.toInstant();
                case LocalDateTime time -> time.atZone(zone).toInstant();
                default -> LocalDate.from(read).atStartOfDay(zone).toInstant();
            };
        } catch (DateTimeException e) {
            throw new IllegalArgumentException(
                    "'" + text
                            + "' is not a time: write 15m, 2h or 3d for a time in the past, or a date such as"
                            + " 2026-01-31,"
                            + " 2026-01-31T08:00 or 2026-01-31T08:00:00Z",
                    e);
        }
    }

    private static Duration unit(String letter) {
        return switch (letter) {
            case "s" -> Duration.ofSeconds(1);
            case "m" -> Duration.ofMinutes(1);
            case "h" -> Duration.ofHours(1);
            case "d" -> Duration.ofDays(1);
            default -> Duration.ofDays(7);
        };
    }

    /// Formats a time in UTC to the second, as in logs. [#read] parses it.
    public static String of(Instant at) {
        return at.truncatedTo(ChronoUnit.SECONDS).toString();
    }

    /// Returns the approximate time since `at`, such as `12 s` or `3 h`.
    public static String since(Instant at, Instant now) {
        Duration age = Duration.between(at, now);
        if (age.toDays() > 1) {
            return age.toDays() + " d";
        }
        if (age.toHours() > 1) {
            return age.toHours() + " h";
        }
        return age.toMinutes() > 1 ? age.toMinutes() + " min" : Math.max(age.toSeconds(), 0) + " s";
    }
}
