package io.althing.cli.migrate.sql;

import static io.althing.cli.migrate.sql.SqlValue.Null.NULL;

import java.io.IOException;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;

/// A row of a table, after all scripts have run. A column that the table lacks reads as NULL.
public final class TableRow {
    /// The values by the names of their columns in lower case.
    final Map<String, SqlValue> values;

    private final String place;

    TableRow(Map<String, SqlValue> values, String place) {
        this.values = new HashMap<>(values);
        this.place = place;
    }

    /// Returns the file and the line that have last changed the row, such as `nacos.sql:31`.
    public String place() {
        return place;
    }

    SqlValue value(String column) {
        return values.getOrDefault(column.toLowerCase(Locale.ROOT), NULL);
    }

    /// Returns the text of a column. NULL is the empty text.
    ///
    /// @throws IOException if the value is invalid or cannot be computed; the message has its line
    public String text(String column) throws IOException {
        try {
            return value(column).asText();
        } catch (Unsupported e) {
            throw SqlServer.failure(e.at(place));
        }
    }

    /// Returns the number in a column. NULL is 0.
    ///
    /// @throws IOException if the value is invalid or cannot be computed; the message has its line
    public long number(String column) throws IOException {
        try {
            return value(column).asNumber().longValue();
        } catch (Unsupported e) {
            throw SqlServer.failure(e.at(place));
        }
    }

    /// Returns a number that orders the rows as their ids do. It need not be the id itself.
    public long rank() throws IOException {
        return value("id") instanceof SqlValue.EstimatedId(var id) ? id : number("id");
    }

    /// Estimates the memory of the row.
    long sizeBytes() {
        return values.values().stream()
                .mapToLong(each -> 64L + (each instanceof SqlValue.Text(var text) ? text.length() : 0))
                .sum();
    }
}
