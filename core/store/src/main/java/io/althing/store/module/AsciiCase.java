package io.althing.store.module;

/// Converts names in the replicated state to lower case. Only the letters A to Z are converted, so
/// the result does not depend on the Unicode version of a member's JDK.
public final class AsciiCase {
    private AsciiCase() {}

    /// Returns the name with A to Z converted to lower case, for comparisons that ignore case.
    public static String lower(String name) {
        char[] letters = name.toCharArray();
        for (int i = 0; i < letters.length; i++) {
            if (letters[i] >= 'A' && letters[i] <= 'Z') {
                letters[i] = Character.toLowerCase(letters[i]);
            }
        }
        return new String(letters);
    }
}
