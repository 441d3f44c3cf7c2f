package io.althing.feature.transactions.state.model;

/// Names that keys consist of: of transactions, applications and branches.
public final class Names {
    public static final int LENGTH_MAX = 128;

    private Names() {}

    /// Whether a text can be a name: 1 to 128 characters, none of them a control character.
    public static boolean isName(String text) {
        return !text.isEmpty() && text.length() <= LENGTH_MAX && text.chars().noneMatch(Character::isISOControl);
    }

    /// @param what is named, for the error
    /// @return the name
    /// @throws IllegalArgumentException if it cannot be one
    public static String check(String what, String name) {
        if (!isName(name)) {
            throw new IllegalArgumentException("the name of the " + what + " must have 1 to " + LENGTH_MAX
                    + " characters, without control characters, not \"" + name + "\"");
        }
        return name;
    }

    /// Shortens a text for people.
    public static String cut(String text, int length) {
        return text.length() <= length ? text : text.substring(0, length - 1) + "…";
    }
}
