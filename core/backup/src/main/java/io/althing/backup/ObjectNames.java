package io.althing.backup;

import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.Locale;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Formats and parses the names of objects. Names sort in the order of the log.
final class ObjectNames {
    private static final String INDEX = "(\\d{20})";
    private static final String REST = "-t(\\d{1,19})-r(\\d{1,19})-(\\d{8}T\\d{9}Z)";
    private static final Pattern SEGMENT = Pattern.compile("log/" + INDEX + "-" + INDEX + REST);
    private static final Pattern FULL =
            Pattern.compile("full/(" + INDEX + REST + ")/(manifest|fingerprint|part-\\d{6})");
    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmssSSS'Z'", Locale.ROOT);

    private ObjectNames() {}

    static String index(long index) {
        return String.format(Locale.ROOT, "%020d", index);
    }

    static String rest(long term, long revision, Instant time) {
        return "-t" + term + "-r" + revision + "-" + TIME.format(LocalDateTime.ofInstant(time, ZoneOffset.UTC));
    }

    static @Nullable LogSegmentName segment(String name) {
        return read(
                SEGMENT,
                name,
                found -> new LogSegmentName(
                        number(found, 1), number(found, 2), number(found, 3), number(found, 4), time(found.group(5))));
    }

    /// Parses the name of a manifest, a fingerprint or a part, and returns the full backup that it
    /// belongs to. Returns null for any other name.
    static @Nullable FullBackupName full(String name) {
        return read(
                FULL,
                name,
                found ->
                        new FullBackupName(number(found, 2), number(found, 3), number(found, 4), time(found.group(5))));
    }

    /// Parses a name with `reader`. Returns null if the name does not match the pattern or has
    /// invalid values.
    private static <T> @Nullable T read(Pattern pattern, String name, Function<Matcher, T> reader) {
        Matcher found = pattern.matcher(name);
        try {
            return found.matches() ? reader.apply(found) : null;
        } catch (IllegalArgumentException | DateTimeParseException _) {
            return null;
        }
    }

    private static long number(Matcher found, int group) {
        return Long.parseLong(found.group(group));
    }

    private static Instant time(String text) {
        return LocalDateTime.parse(text, TIME).toInstant(ZoneOffset.UTC);
    }
}
