package io.althing.api.mapping;

import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/// Suggests the name that a user probably meant, for "did you mean" messages. It is in this module
/// because both the server and `ctl` need it.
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

    /// Returns the known names of which `given` is probably a mistyped form: those with the fewest
    /// edits, if that is one edit, or two in a name of at least eight characters.
    public static List<String> corrections(String given, Collection<String> known) {
        int fewest =
                known.stream().mapToInt(each -> distance(each, given)).reduce(given.length() < 8 ? 1 : 2, Math::min);
        return known.stream()
                .filter(each -> distance(each, given) == fewest)
                .sorted()
                .toList();
    }

    /// Returns how many insertions, deletions, replacements and swaps of neighbouring characters turn
    /// one text into the other, ignoring case.
    private static int distance(String first, String second) {
        String a = first.toLowerCase(Locale.ROOT);
        String b = second.toLowerCase(Locale.ROOT);
        int[][] edits = new int[a.length() + 1][b.length() + 1];
        Arrays.setAll(edits[0], j -> j);
        for (int i = 1; i <= a.length(); i++) {
            edits[i][0] = i;
            for (int j = 1; j <= b.length(); j++) {
                int replaced = edits[i - 1][j - 1] + (a.charAt(i - 1) == b.charAt(j - 1) ? 0 : 1);
                edits[i][j] = Math.min(replaced, Math.min(edits[i - 1][j], edits[i][j - 1]) + 1);
                if (i > 1 && j > 1 && a.charAt(i - 1) == b.charAt(j - 2) && a.charAt(i - 2) == b.charAt(j - 1)) {
                    edits[i][j] = Math.min(edits[i][j], edits[i - 2][j - 2] + 1);
                }
            }
        }
        return edits[a.length()][b.length()];
    }
}
