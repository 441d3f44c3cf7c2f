package io.althing.feature.kubernetes.controller;

import java.nio.charset.StandardCharsets;

/// The endings of generated names. They have no vowels, so that they form no words.
public final class NameSuffix {
    private static final String LETTERS = "bcdfghjklmnpqrstvwxz2456789";

    private NameSuffix() {}

    /// @param length up to 13
    public static String of(long bits, int length) {
        var suffix = new StringBuilder();
        for (long rest = bits; suffix.length() < length; rest = Long.divideUnsigned(rest, LETTERS.length())) {
            suffix.append(LETTERS.charAt((int) Long.remainderUnsigned(rest, LETTERS.length())));
        }
        return suffix.toString();
    }

    /// Returns the same ten letters for the same text, at each member and in each version.
    public static String hashOf(String text) {
        return of(
                java.util
                        .UUID
                        .nameUUIDFromBytes(text.getBytes(StandardCharsets.UTF_8))
                        .getLeastSignificantBits(),
                10);
    }
}
