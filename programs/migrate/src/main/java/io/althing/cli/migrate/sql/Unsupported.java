package io.althing.cli.migrate.sql;

/// Reports that a statement or a value is invalid, or that the model does not understand it. The
/// message never contains a string of the script, because that may be a password.
final class Unsupported extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /// The file and the line; empty if they are those of the current statement.
    private final String place;

    Unsupported(String reason) {
        this("", reason);
    }

    Unsupported(String place, String reason) {
        super(reason, null, false, false);
        this.place = place;
    }

    /// Returns the error for valid SQL that the model cannot run.
    ///
    /// @param what the subject of the sentence, such as `LOAD DATA`
    static Unsupported feature(String what) {
        return new Unsupported(
                what + " is not supported: import the script into MySQL, and give the output of mysqldump instead");
    }

    /// Returns this failure as a value.
    ///
    /// @param currentPlace is used if the failure has no place of its own
    SqlValue.Unknown at(String currentPlace) {
        return new SqlValue.Unknown(place.isEmpty() ? currentPlace : place, String.valueOf(getMessage()));
    }
}
