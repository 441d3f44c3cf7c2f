package io.althing.compatibility.tasks.serial;

import static io.althing.platform.differential.Differential.pick;

import io.althing.platform.differential.Boundaries;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.sql.Timestamp;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.Period;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.Date;
import java.util.Locale;
import java.util.Random;
import java.util.UUID;
import java.util.regex.Pattern;

/// Draws the extreme values of the JDK's types, and the numbers and lengths at which an encoding
/// needs one more byte.
final class BoundaryValues {
    private static final int[] WIDTHS = {-129, -64, 32, 64, 128, 256, 8_192, 32_768, 65_536};

    private BoundaryValues() {}

    static Object draw(Random random) {
        var boundaries = new Boundaries(random);
        int integer = boundaries.integer(WIDTHS);
        long number = boundaries.number(128, 1L << 32, 1L << 53, 1L << 56);
        // The last two texts are no valid Unicode, so UTF-8 cannot carry them.
        String text = pick(random, boundaries.text(32, 64, 256, 65_536), boundaries.text(), "\uD83D", "a\uDE00\u0080");
        int size = pick(random, 0, 1, 15, 16, 127, 128, 256);
        return switch (random.nextInt(8)) {
            case 0 -> pick(random, integer, number, (short) integer, (byte) integer, (char) integer);
            case 1 ->
                pick(random, Double.MIN_VALUE, Double.MAX_VALUE, Float.MIN_VALUE, -0f, boundaries.fraction(WIDTHS));
            case 2 -> pick(random, text, text, new StringBuilder(text), new StringBuffer(text));
            case 3 ->
                pick(
                        random,
                        BigInteger.valueOf(number),
                        BigInteger.valueOf(number).shiftLeft(1),
                        BigDecimal.valueOf(number, integer),
                        new UUID(number, integer));
            case 4 ->
                pick(random, new long[] {number}, new int[] {integer}, new byte[size], new char[] {(char) integer});
            case 5 ->
                pick(
                        random,
                        new ArrayList<>(Collections.nCopies(size, integer)),
                        new String[size],
                        BitSet.valueOf(new long[] {0, number}));
            case 6 -> time(random, integer, number);
            default ->
                pick(
                        random,
                        Locale.ROOT,
                        Locale.of("a", "", "b"),
                        Locale.forLanguageTag("zh-Hant-TW"),
                        Pattern.compile("", Pattern.CASE_INSENSITIVE),
                        int[].class,
                        void.class);
        };
    }

    private static Object time(Random random, int integer, long number) {
        var stamp = new Timestamp(integer);
        stamp.setNanos(999_999_999);
        // This hour occurs twice, because daylight saving time ends.
        var repeatedHour = ZonedDateTime.of(2030, 10, 27, 2, 30, 0, 0, ZoneId.of("Europe/Berlin"));
        return pick(
                random,
                pick(random, Instant.MIN, Instant.MAX, Instant.ofEpochMilli(number)),
                pick(random, LocalDate.MIN, LocalDate.MAX, LocalDateTime.MIN, LocalDateTime.MAX),
                pick(random, OffsetDateTime.MIN, OffsetDateTime.MAX, ZoneOffset.ofTotalSeconds(-1)),
                pick(random, Year.of(Year.MIN_VALUE), YearMonth.of(-1, 12), Period.of(integer, -1, 0)),
                pick(random, repeatedHour, repeatedHour.withLaterOffsetAtOverlap()),
                Duration.ofSeconds(number, 999_999_999),
                new Date(number),
                stamp);
    }
}
