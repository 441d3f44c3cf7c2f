package io.althing.feature.kubernetes.object;

import io.althing.platform.settings.GoDuration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;

/// The schedule of a CronJob: five cron fields, a name such as `@daily`, or `@every` with a
/// duration. When daylight saving time changes, a local time that does not exist is skipped, and a
/// local time that occurs twice fires twice.
public final class CronSchedule {
    private static final long MINUTE_MILLIS = 60_000;

    /// How many years ahead [#next] searches. This is the longest gap between two leap days.
    private static final int YEARS_MAX = 8;

    private static final List<String> MONTHS =
            List.of("jan", "feb", "mar", "apr", "may", "jun", "jul", "aug", "sep", "oct", "nov", "dec");
    private static final List<String> WEEKDAYS = List.of("sun", "mon", "tue", "wed", "thu", "fri", "sat");

    /// The bit that marks a field which was written as a plain `*` or `?`.
    private static final int ANY = 63;

    private final ZoneId zone;
    private final long periodMillis;

    /// One bit set of allowed values for each field: minute, hour, day, month and weekday.
    private final long[] fields;

    private CronSchedule(ZoneId zone, long periodMillis, long... fields) {
        this.zone = zone;
        this.periodMillis = periodMillis;
        this.fields = fields;
    }

    /// Parses a schedule.
    ///
    /// @param timeZone a zone such as `Europe/Berlin`; empty for UTC
    /// @throws IllegalArgumentException if the schedule or the time zone is invalid; the message
    ///     gives the reason
    public static CronSchedule parse(String schedule, String timeZone) {
        if (!timeZone.isEmpty() && !ZoneId.getAvailableZoneIds().contains(timeZone)) {
            throw new IllegalArgumentException("unknown time zone " + timeZone);
        }
        ZoneId zone = timeZone.isEmpty() ? ZoneOffset.UTC : ZoneId.of(timeZone);
        if (schedule.startsWith("@every ")) {
            long millis =
                    GoDuration.parse(schedule.substring("@every ".length()).strip())
                                    .toSeconds()
                            * 1000;
            if (millis < MINUTE_MILLIS) {
                throw new IllegalArgumentException("the period must be at least 1m: " + schedule);
            }
            return new CronSchedule(zone, millis);
        }
        String[] parts = (switch (schedule) {
                    case "@yearly", "@annually" -> "0 0 1 1 *";
                    case "@monthly" -> "0 0 1 * *";
                    case "@weekly" -> "0 0 * * 0";
                    case "@daily", "@midnight" -> "0 0 * * *";
                    case "@hourly" -> "0 * * * *";
                    default -> schedule;
                })
                .strip()
                .split("\\s+", -1);
        if (parts.length != 5) {
            throw new IllegalArgumentException(
                    "expected exactly 5 fields, found " + parts.length + ": [" + schedule + "]");
        }
        return new CronSchedule(
                zone,
                0,
                field(parts[0], 0, 59, List.of()),
                field(parts[1], 0, 23, List.of()),
                field(parts[2], 1, 31, List.of()),
                field(parts[3], 1, 12, MONTHS),
                field(parts[4], 0, 6, WEEKDAYS));
    }

    private static long field(String text, int min, int max, List<String> names) {
        long bits = 0;
        for (String range : text.split(",", -1)) {
            String[] stepped = range.split("/", 2);
            String[] ends = stepped[0].split("-", 2);
            boolean isAny = stepped[0].equals("*") || stepped[0].equals("?");
            int step = stepped.length == 1 ? 1 : value(stepped[1], 1, Short.MAX_VALUE, List.of());
            int first = isAny ? min : value(ends[0], min, max, names);
            int last = ends.length == 2 ? value(ends[1], min, max, names) : isAny || stepped.length == 2 ? max : first;
            if (first > last) {
                throw new IllegalArgumentException(
                        "beginning of range (" + first + ") beyond end of range (" + last + "): " + range);
            }
            for (int value = first; value <= last; value += step) {
                bits |= 1L << value;
            }
            bits |= isAny && step == 1 ? 1L << ANY : 0;
        }
        return bits;
    }

    private static int value(String text, int min, int max, List<String> names) {
        int named = names.indexOf(text.toLowerCase(Locale.ROOT));
        int value = named >= 0 ? min + named : text.matches("\\d{1,9}") ? Integer.parseInt(text) : -1;
        if (value < min || value > max) {
            throw new IllegalArgumentException("\"" + text + "\" is not a number from " + min + " to " + max);
        }
        return value;
    }

    /// Returns the first scheduled time after the given time, or [Long#MAX_VALUE] if there is none.
    /// Times are in milliseconds since 1970.
    public long next(long afterMillis) {
        if (periodMillis > 0) {
            return afterMillis + periodMillis;
        }
        ZonedDateTime time = Instant.ofEpochMilli(afterMillis)
                .atZone(zone)
                .truncatedTo(ChronoUnit.MINUTES)
                .plusMinutes(1);
        for (int lastYear = time.getYear() + YEARS_MAX; time.getYear() <= lastYear; ) {
            if (!has(3, time.getMonthValue()) || !hasDay(time)) {
                time = time.toLocalDate().plusDays(1).atStartOfDay(zone);
            } else if (!has(1, time.getHour())) {
                time = time.plusMinutes(60L - time.getMinute());
            } else if (!has(0, time.getMinute())) {
                time = time.plusMinutes(1);
            } else {
                return time.toInstant().toEpochMilli();
            }
        }
        return Long.MAX_VALUE;
    }

    /// Returns the latest scheduled time that is after `afterMillis` and not after `untilMillis`,
    /// or 0 if there is none. It uses a binary search, so a long interval is cheap.
    public long latest(long afterMillis, long untilMillis) {
        if (next(afterMillis) > untilMillis) {
            return 0;
        } else if (periodMillis > 0) {
            return untilMillis - (untilMillis - afterMillis) % periodMillis;
        }
        long low = afterMillis;
        for (long high = untilMillis; high - low > MINUTE_MILLIS; ) {
            long middle = low + (high - low) / 2;
            if (next(middle) <= untilMillis) {
                low = middle;
            } else {
                high = middle;
            }
        }
        return next(low);
    }

    /// Returns whether the schedule includes a date. As in cron, if both the day of the month and
    /// the weekday are restricted, matching one of them is enough.
    private boolean hasDay(ZonedDateTime time) {
        boolean isDay = has(2, time.getDayOfMonth());
        boolean isWeekday = has(4, time.getDayOfWeek().getValue() % WEEKDAYS.size());
        return has(2, ANY) || has(4, ANY) ? isDay && isWeekday : isDay || isWeekday;
    }

    private boolean has(int field, int value) {
        return (fields[field] >>> value & 1) != 0;
    }
}
