package io.althing.feature.kubernetes.object;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.Locale;

/// The two forms of time in objects: `Time` with seconds and `MicroTime`, both in RFC 3339 and UTC.
public final class Timestamps {
    private static final DateTimeFormatter MICROS = DateTimeFormatter.ofPattern(
                    "uuuu-MM-dd'T'HH:mm:ss.SSSSSS'Z'", Locale.ROOT)
            .withZone(ZoneOffset.UTC);

    private Timestamps() {}

    public static String seconds(long epochMillis) {
        return Instant.ofEpochSecond(Math.floorDiv(epochMillis, 1000)).toString();
    }

    public static String micros(long epochMillis) {
        return MICROS.format(Instant.ofEpochMilli(epochMillis));
    }

    /// Returns the milliseconds since 1970, or 0 if the node is absent or no time.
    public static long millis(JsonNode time) {
        try {
            return time.isTextual()
                    ? OffsetDateTime.parse(time.asText()).toInstant().toEpochMilli()
                    : 0;
        } catch (DateTimeParseException | ArithmeticException e) {
            return 0;
        }
    }
}
