package io.althing.feature.kubernetes.schema;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.althing.feature.kubernetes.object.Quantity;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.Base64;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Converts quantities, times and bytes to the canonical form that Kubernetes writes. The methods
/// that parse a text return null if it is invalid.
final class CanonicalValues {
    private static final BigInteger KIBI = BigInteger.valueOf(1024);
    private static final BigDecimal BINARY_MAX = BigDecimal.valueOf(Long.MAX_VALUE);
    private static final Pattern EXPONENT = Pattern.compile("[eE][+-]?\\d+$");
    private static final Instant ZERO_TIME = Instant.parse("0001-01-01T00:00:00Z");
    private static final Instant END_OF_TIME = Instant.parse("+10000-01-01T00:00:00Z");
    private static final DateTimeFormatter MICROS = DateTimeFormatter.ofPattern(
                    "uuuu-MM-dd'T'HH:mm:ss.SSSSSS'Z'", Locale.ROOT)
            .withZone(ZoneOffset.UTC);

    private CanonicalValues() {}

    /// Returns the canonical form of a quantity. It keeps the kind of suffix (binary, decimal or
    /// exponent), and uses the largest suffix that leaves a whole number.
    static @Nullable JsonNode quantity(String text) {
        return quantity(text, 9);
    }

    /// Rounds a quantity up to thousandths, as Kubernetes does in all resource lists.
    static JsonNode inThousandths(JsonNode quantity) {
        return Objects.requireNonNullElse(quantity(quantity.asText(), 3), quantity);
    }

    private static @Nullable JsonNode quantity(String text, int digits) {
        BigDecimal value = Quantity.parse(text)
                .map(each -> each.value().setScale(digits, RoundingMode.UP).stripTrailingZeros())
                .orElse(null);
        if (value == null) {
            return null;
        }
        if (text.endsWith("i") && value.scale() <= 0 && value.abs().compareTo(new BigDecimal(KIBI)) >= 0) {
            BigInteger whole = value.min(BINARY_MAX).max(BINARY_MAX.negate()).toBigInteger();
            int power = Math.min(whole.getLowestSetBit() / 10, 6);
            return TextNode.valueOf(
                    whole.shiftRight(10 * power) + (power == 0 ? "" : "KMGTPE".charAt(power - 1) + "i"));
        }
        boolean hasExponent = EXPONENT.matcher(text).find();
        int exponent = Math.min(Math.floorDiv(-value.scale(), 3) * 3, hasExponent ? Integer.MAX_VALUE : 18);
        String suffix = hasExponent ? "e" + exponent : String.valueOf("num kMGTPE".charAt(exponent / 3 + 3));
        return TextNode.valueOf(value.scaleByPowerOfTen(-exponent).toBigInteger() + (exponent == 0 ? "" : suffix));
    }

    /// Returns the canonical form of a timestamp in UTC. Go's zero time becomes a JSON null node.
    static @Nullable JsonNode time(String text, boolean hasMicros) {
        try {
            Instant time = OffsetDateTime.parse(text).toInstant();
            if (time.isBefore(ZERO_TIME) || !time.isBefore(END_OF_TIME)) {
                return null;
            }
            return time.equals(ZERO_TIME)
                    ? NullNode.getInstance()
                    : TextNode.valueOf(
                            hasMicros
                                    ? MICROS.format(time)
                                    : time.truncatedTo(ChronoUnit.SECONDS).toString());
        } catch (DateTimeException e) {
            return null;
        }
    }

    static @Nullable JsonNode bytes(String text) {
        String joined = text.replace("\n", "").replace("\r", "");
        try {
            return joined.length() % 4 == 0
                    ? TextNode.valueOf(Base64.getEncoder()
                            .encodeToString(Base64.getDecoder().decode(joined)))
                    : null;
        } catch (IllegalArgumentException e) {
            return null;
        }
    }
}
