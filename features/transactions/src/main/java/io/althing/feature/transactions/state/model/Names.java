package io.althing.feature.transactions.state.model;

import io.althing.store.data.Limit;

/// Validates the names of transactions, applications and branches, and limits the length of answers
/// and reasons.
public final class Names {
    @Limit(of = "name of a transaction, application or branch", per = Limit.Per.REQUEST, unit = Limit.Unit.CHARACTERS)
    public static final int LENGTH_MAX = 128;

    private static final int REMARK_LENGTH_MAX = 1_024;

    private Names() {}

    /// Checks that a name has 1 to 128 characters and no control characters, and returns it.
    ///
    /// @param what the kind of thing that is named, for the error message
    /// @throws IllegalArgumentException if the name is not valid
    public static String check(String what, String name) {
        if (name.isEmpty() || name.length() > LENGTH_MAX || hasControlCharacter(name)) {
            throw new IllegalArgumentException("the name of the " + what + " must have 1 to " + LENGTH_MAX
                    + " characters, without control characters, not \"" + name + "\"");
        }
        return name;
    }

    /// Uses a loop instead of a stream, because each request has several long names.
    private static boolean hasControlCharacter(String name) {
        for (int i = 0; i < name.length(); i++) {
            if (Character.isISOControl(name.charAt(i))) {
                return true;
            }
        }
        return false;
    }

    /// Shortens an answer or a reason to the 1,024 characters that an operation can carry.
    public static String remark(String text) {
        return cut(text, REMARK_LENGTH_MAX);
    }

    /// Checks the length of an answer or a reason.
    ///
    /// @throws IllegalArgumentException if the text has more than 1,024 characters
    public static void checkRemark(String text) {
        if (text.length() > REMARK_LENGTH_MAX) {
            throw new IllegalArgumentException(
                    "an answer or a reason has at most " + REMARK_LENGTH_MAX + " characters");
        }
    }

    /// Shortens a text to at most `length` characters, and marks a cut with an ellipsis.
    public static String cut(String text, int length) {
        return text.length() <= length ? text : text.substring(0, length - 1) + "…";
    }
}
