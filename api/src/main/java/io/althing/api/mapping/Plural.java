package io.althing.api.mapping;

/// Writes a number with its noun, for messages to people.
public final class Plural {
    private Plural() {}

    /// Returns a text such as `1 key` or `2 keys`.
    ///
    /// @param noun the singular of a noun whose plural only adds an `s`
    public static String of(long count, String noun) {
        return count + " " + noun + (count == 1 ? "" : "s");
    }
}
