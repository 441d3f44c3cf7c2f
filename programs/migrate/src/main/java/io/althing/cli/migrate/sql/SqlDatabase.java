package io.althing.cli.migrate.sql;

import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// The wanted tables of one database.
public final class SqlDatabase {
    final Map<String, SqlTable> tables = new LinkedHashMap<>();
    Collation collation = Collation.DEFAULT;

    SqlDatabase() {}

    /// Returns whether the scripts have created or filled a table.
    public boolean has(WantedTable wanted) {
        return tables.get(wanted.name()) instanceof SqlTable table && table.origin != SqlTable.Origin.FOREIGN;
    }

    /// Returns the rows of a table; none if the database lacks the table.
    ///
    /// @throws IOException if a statement for this table could not be run; the message has its line
    public List<TableRow> rows(WantedTable wanted) throws IOException {
        if (!(tables.get(wanted.name()) instanceof SqlTable table)) {
            return List.of();
        }
        if (table.failure instanceof SqlValue.Unknown failure) {
            throw SqlServer.failure(failure);
        }
        return table.rows();
    }
}
