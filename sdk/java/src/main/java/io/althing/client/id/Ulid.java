package io.althing.client.id;

import java.time.Instant;
import java.util.Locale;
import java.util.UUID;

/// A ULID: 48 bits of time and 80 random bits, written as 26 characters of Crockford's base 32 that
/// sort by time.
///
/// @param high the time in ms since 1970 and 16 random bits
/// @param low the other 64 random bits
public record Ulid(long high, long low) implements Comparable<Ulid> {
    private static final String DIGITS = "0123456789ABCDEFGHJKMNPQRSTVWXYZ";
    private static final int LENGTH = 26;
    private static final int DIGIT_BITS = 5;

    /// Parses the result of [#toString()], in upper or lower case.
    ///
    /// @throws IllegalArgumentException if the text is not a ULID
    public static Ulid parse(String text) {
        String digits = text.toUpperCase(Locale.ROOT);
        if (digits.length() != LENGTH || digits.charAt(0) > '7') {
            throw new IllegalArgumentException("not a ULID: '" + text + "'; it has 26 digits, the first at most 7");
        }
        long high = 0;
        long low = 0;
        for (int i = 0; i < LENGTH; i++) {
            int digit = DIGITS.indexOf(digits.charAt(i));
            if (digit < 0) {
                throw new IllegalArgumentException(
                        "not a ULID: '" + text + "'; '" + text.charAt(i) + "' is no digit of it");
            }
            high = high << DIGIT_BITS | low >>> Long.SIZE - DIGIT_BITS;
            low = low << DIGIT_BITS | digit;
        }
        return new Ulid(high, low);
    }

    public Instant time() {
        return Instant.ofEpochMilli(high >>> 16);
    }

    /// Returns the same 128 bits as a UUID without a valid version, for database columns of that
    /// type.
    public UUID toUuid() {
        return new UUID(high, low);
    }

    /// Returns this ULID plus one.
    Ulid plusOne() {
        return low == -1 ? new Ulid(high + 1, 0) : new Ulid(high, low + 1);
    }

    @Override
    public int compareTo(Ulid other) {
        int byHigh = Long.compareUnsigned(high, other.high);
        return byHigh != 0 ? byHigh : Long.compareUnsigned(low, other.low);
    }

    @Override
    public String toString() {
        char[] text = new char[LENGTH];
        long restHigh = high;
        long restLow = low;
        for (int i = LENGTH - 1; i >= 0; i--) {
            text[i] = DIGITS.charAt((int) (restLow & 0x1f));
            restLow = restLow >>> DIGIT_BITS | restHigh << Long.SIZE - DIGIT_BITS;
            restHigh >>>= DIGIT_BITS;
        }
        return new String(text);
    }
}
