package io.althing.client.transaction;

import io.althing.client.id.UuidV7;

/// Ids of transactions, and what is allowed in them.
final class TransactionIds {
    private static final int LENGTH_MAX = 128;

    private TransactionIds() {}

    /// Created with the first id: opening the system's source of random numbers takes time.
    private static final class Generator {
        private static final UuidV7 RANDOM = new UuidV7();
    }

    static String random() {
        return Generator.RANDOM.next().toString();
    }

    /// Ids and names are sent in HTTP headers.
    static void check(String what, String text) {
        boolean isVisible = text.chars().allMatch(letter -> letter > ' ' && letter <= '~');
        if (text.isEmpty() || text.length() > LENGTH_MAX || !isVisible) {
            throw new IllegalArgumentException(
                    "the " + what + " must have 1 to " + LENGTH_MAX + " visible ASCII characters, not '" + text + "'");
        }
    }
}
