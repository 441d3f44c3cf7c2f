package io.althing.platform.settings;

import java.util.Arrays;
import java.util.Comparator;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/// Suggests the name that a user probably meant, for "did you mean" messages.
public final class Spelling {
    private static final int DISTANCE_MAX = 4;

    private Spelling() {}

    /// Returns the known name that is most similar to `given`, ignoring case. Returns empty if
    /// every name differs by more than four edits.
    public static Optional<String> nearest(String given, Stream<String> known) {
        return known.filter(each -> Math.abs(each.length() - given.length()) <= DISTANCE_MAX)
                .filter(each -> distance(each, given) <= DISTANCE_MAX)
                .min(Comparator.comparingInt(each -> distance(each, given)));
    }

    /// Returns the Levenshtein distance of two texts, ignoring case.
    private static int distance(String first, String second) {
        String a = first.toLowerCase(Locale.ROOT);
        String b = second.toLowerCase(Locale.ROOT);
        int[] row = new int[b.length() + 1];
        Arrays.setAll(row, i -> i);
        for (int i = 1; i <= a.length(); i++) {
            int diagonal = row[0];
            row[0] = i;
            for (int j = 1; j <= b.length(); j++) {
                int changed = diagonal + (a.charAt(i - 1) == b.charAt(j - 1) ? 0 : 1);
                diagonal = row[j];
                row[j] = Math.min(changed, Math.min(row[j], row[j - 1]) + 1);
            }
        }
        return row[b.length()];
    }
}
