package io.althing.store.module;

/// The case of names in replicated state. Only the letters A to Z have one here, so that no result
/// depends on the version of Unicode.
public final class AsciiCase {
    private AsciiCase() {}

    /// Returns the form in which all spellings of a name are equal.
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
