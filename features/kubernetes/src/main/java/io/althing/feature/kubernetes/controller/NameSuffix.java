package io.althing.feature.kubernetes.controller;

import java.nio.charset.StandardCharsets;

/// Creates the suffixes of generated object names. They contain no vowels, so that they cannot form
/// words.
public final class NameSuffix {
    private static final String LETTERS = "bcdfghjklmnpqrstvwxz2456789";

    private NameSuffix() {}

    /// Returns a suffix that is derived from the given bits.
    ///
    /// @param length the number of characters, at most 13
    public static String of(long bits, int length) {
        var suffix = new StringBuilder();
        for (long rest = bits; suffix.length() < length; rest = Long.divideUnsigned(rest, LETTERS.length())) {
            suffix.append(LETTERS.charAt((int) Long.remainderUnsigned(rest, LETTERS.length())));
        }
        return suffix.toString();
    }

    /// Returns a hash of a text as ten characters. The hash is the same at every member and in
    /// every version of Althing.
    public static String hashOf(String text) {
        return of(
                java.util
                        .UUID
                        .nameUUIDFromBytes(text.getBytes(StandardCharsets.UTF_8))
                        .getLeastSignificantBits(),
                10);
    }
}
