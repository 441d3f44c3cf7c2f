package io.althing.feature.kubernetes.object;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.Locale;

/// Formats and parses the two time types of Kubernetes: `Time` has whole seconds, and `MicroTime`
/// has microseconds. Both use RFC 3339 and UTC.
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

    /// Parses a timestamp to milliseconds since 1970. Returns 0 if the node is absent or invalid.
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
