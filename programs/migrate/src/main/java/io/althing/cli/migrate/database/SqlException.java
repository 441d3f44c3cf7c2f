package io.althing.cli.migrate.database;

import java.io.IOException;

/// Thrown if the source's database responds with an error.
public final class SqlException extends IOException {
    private static final long serialVersionUID = 1L;

    private final int code;
    private final String state;

    SqlException(int code, String state, String message) {
        super("the database responds with the error " + code + ": " + message);
        this.code = code;
        this.state = state;
    }

    int code() {
        return code;
    }

    boolean endsConnection() {
        return state.startsWith("08") || state.equals("70100");
    }

    /// Returns whether a value does not fit its column, so that a retry would fail again.
    public boolean isAboutData() {
        return state.startsWith("22") || state.startsWith("23") || code == 1366;
    }
}
