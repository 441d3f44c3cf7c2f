package io.althing.client.transaction;

import io.althing.client.id.UuidV7;

/// Generates and validates the ids and names used in transactions.
final class TransactionIds {
    private static final int LENGTH_MAX = 128;

    private TransactionIds() {}

    /// Holds the id generator, which is created lazily because opening the system's random source
    /// is slow.
    private static final class Generator {
        private static final UuidV7 RANDOM = new UuidV7();
    }

    static String random() {
        return Generator.RANDOM.next().toString();
    }

    /// Checks that an id or name has 1 to 128 visible ASCII characters, so that it can be sent in
    /// an HTTP header.
    static void check(String what, String text) {
        boolean isVisible = text.chars().allMatch(letter -> letter > ' ' && letter <= '~');
        if (text.isEmpty() || text.length() > LENGTH_MAX || !isVisible) {
            throw new IllegalArgumentException(
                    "the " + what + " must have 1 to " + LENGTH_MAX + " visible ASCII characters, not '" + text + "'");
        }
    }
}
