package io.althing.platform.state;

/// Declares what removes the rows of a [Table], so that no table grows by an oversight.
/// The declaration removes nothing itself: the state machine must do what it says.
///
/// @param rule one or two sentences for operators. They are published in the documentation
/// @param rowsMax the most rows that a [Kind#LIMITED] table can have; 0 for all other kinds
/// @param harmless see [#harmlessBecause]; empty if no reason is given
public record Retention(Kind kind, String rule, int rowsMax, String harmless) {
    static final String FIXED = "Each change replaces a row.";

    public enum Kind {
        USERS,
        AUTOMATIC,
        LIMITED
    }

    /// Declares that the rows are data of users, and stay until a user deletes them.
    public static Retention ownedByUsers(String rule) {
        return new Retention(Kind.USERS, rule, 0, "");
    }

    /// Declares that the cluster removes the rows, for example after a time, at the end of a lease,
    /// or together with a row of another table.
    public static Retention automatic(String rule) {
        return new Retention(Kind.AUTOMATIC, rule, 0, "");
    }

    /// Declares that the whole table never has more than `rowsMax` rows. Add [#harmlessBecause].
    public static Retention limitedTo(int rowsMax, String rule) {
        return new Retention(Kind.LIMITED, rule, rowsMax, "");
    }

    /// Declares that the table has only `rows` possible keys, such as the constants of an enum.
    /// All teams write the same rows, so no team is charged for them. Keep them small.
    public static Retention fixedRows(int rows) {
        return limitedTo(rows, FIXED).harmlessBecause("No row displaces another.");
    }

    /// Says why the number that bounds the table changes no result and removes no evidence. Every
    /// such table needs a reason. If there is none, keep the rows for a time instead: see
    /// [Receipts].
    ///
    /// @param reason one or two sentences, which are published with the rule
    public Retention harmlessBecause(String reason) {
        return new Retention(kind, rule, rowsMax, reason);
    }
}
