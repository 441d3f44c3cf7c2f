package io.althing.cli.migrate.sql;

import static io.althing.cli.migrate.sql.SqlValue.Null.NULL;

import java.util.HashMap;
import java.util.Locale;
import java.util.Map;

/// The variables and the current database of one script.
final class Session {
    static final String SQL_MODE = "@@sql_mode";
    static final String CLIENT_CHARSET = "@@character_set_client";
    static final String CONNECTION_CHARSET = "@@character_set_connection";
    static final String AUTOCOMMIT = "@@autocommit";

    private static final Map<String, SqlValue> DEFAULTS = Map.of(
            SQL_MODE, new SqlValue.Text("STRICT_TRANS_TABLES"),
            CLIENT_CHARSET, new SqlValue.Text(Encoding.DEFAULT.name()),
            CONNECTION_CHARSET, new SqlValue.Text(Encoding.DEFAULT.name()),
            AUTOCOMMIT, SqlValue.of(1));

    private final Map<String, SqlValue> variables = new HashMap<>(DEFAULTS);

    /// Empty before the first `USE`.
    String database = "";

    SqlValue lastInsertId = SqlValue.of(0);

    /// Removes the differences between the spellings of a variable.
    private static String key(String variable) {
        return variable.toLowerCase(Locale.ROOT)
                .replaceFirst("^@@(session|local)\\.", "@@")
                .replace("@@collation_connection", CONNECTION_CHARSET);
    }

    SqlValue get(String variable, String place) {
        return variables.getOrDefault(
                key(variable),
                variable.startsWith("@@")
                        ? Unsupported.feature("the variable " + variable).at(place)
                        : NULL);
    }

    /// Sets a variable.
    ///
    /// @throws Unsupported if the rest of the script cannot be understood with this value
    void set(String variable, SqlValue value) {
        String key = key(variable);
        if (key.matches("@@(insert_id|last_insert_id|auto_increment_.*|global\\.(init_connect|autocommit))")) {
            throw Unsupported.feature("the variable " + variable);
        }
        if (DEFAULTS.containsKey(key) && value.asText().equalsIgnoreCase("DEFAULT")) {
            variables.put(key, DEFAULTS.get(key));
            return;
        }
        variables.put(key, value);
        if (hasMode("EMPTY_STRING_IS_NULL|SIMULTANEOUS_ASSIGNMENT|ORACLE|PAD_CHAR_TO_FULL_LENGTH|[1-9]\\d*")) {
            throw Unsupported.feature("this sql_mode");
        }
    }

    private String text(String variable) {
        return variables.getOrDefault(variable, NULL).asText().toUpperCase(Locale.ROOT);
    }

    /// Returns whether `sql_mode` has a mode that matches the pattern.
    boolean hasMode(String pattern) {
        return text(SQL_MODE).matches("(.*,)?(" + pattern + ")(,.*)?");
    }

    boolean isStrict() {
        return hasMode("STRICT_.*|TRADITIONAL");
    }

    boolean commitsEachStatement() {
        return !text(AUTOCOMMIT).matches("0|OFF|FALSE");
    }

    Encoding clientEncoding() {
        return Encoding.of(text(CLIENT_CHARSET));
    }

    Encoding connectionEncoding() {
        return Encoding.of(text(CONNECTION_CHARSET));
    }
}
