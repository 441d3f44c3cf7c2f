package io.althing.cli.migrate.sql;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// A table with the name of a [WantedTable]: its columns, its unique keys and its rows.
final class SqlTable {
    static final String UNCERTAIN_IDS = "the id of a row is not certain, because InnoDB may have skipped ids in an"
            + " earlier statement: give the ids explicitly";

    /// How the table has come to exist.
    enum Origin {
        CREATED,
        /// A statement has filled it, but no script has created it. It accepts any column.
        ASSUMED,
        /// It is an application's own table with the same name. Its statements are skipped.
        FOREIGN
    }

    /// A column of a unique key.
    ///
    /// @param length how many characters of the column count; 0 for all
    record KeyPart(String column, int length) {}

    final Origin origin;
    final Collation collation;
    final Map<String, SqlColumn> columns = new LinkedHashMap<>();

    /// The first statement for this table that could not be run. The rows are worthless after it.
    SqlValue.@Nullable Unknown failure;

    private final Set<TableRow> rows = new LinkedHashSet<>();
    private final Map<List<KeyPart>, Map<List<String>, TableRow>> keys = new LinkedHashMap<>();
    private long sizeBytes;
    private long nextId = 1;
    private boolean mayHaveSkippedIds;
    private long firstEstimatedId = Long.MAX_VALUE;

    SqlTable(Origin origin, Collation collation) {
        this.origin = origin;
        this.collation = collation;
    }

    void fail(SqlValue.Unknown reason) {
        if (failure == null && origin != Origin.FOREIGN) {
            failure = reason;
        }
    }

    SqlColumn column(String name) {
        if (origin == Origin.ASSUMED) {
            return columns.computeIfAbsent(name, _ -> new SqlColumn(name, "longtext", 0, collation, true, false, null));
        }
        if (columns.get(name) instanceof SqlColumn column) {
            return column;
        }
        throw new Unsupported("the table has no column " + name + ": correct the name");
    }

    List<TableRow> rows() {
        return List.copyOf(rows);
    }

    long sizeBytes() {
        return sizeBytes;
    }

    void addKey(List<KeyPart> parts) {
        keys.put(parts, new HashMap<>());
        refill(rows());
    }

    /// Replaces all rows.
    void refill(List<TableRow> replacement) {
        rows.clear();
        sizeBytes = 0;
        keys.values().forEach(Map::clear);
        replacement.forEach(this::add);
    }

    void truncate() {
        refill(List.of());
        nextId = 1;
        mayHaveSkippedIds = false;
        firstEstimatedId = Long.MAX_VALUE;
    }

    /// Returns the values of a row in a unique key; null if one is NULL, which equals no value.
    private @Nullable List<String> key(List<KeyPart> parts, TableRow row) {
        List<String> key = new ArrayList<>();
        for (KeyPart part : parts) {
            SqlValue value = row.value(part.column());
            if (value instanceof SqlValue.Null) {
                return null;
            }
            String whole = column(part.column()).key(value);
            key.add(part.length() > 0 && whole.length() > part.length() ? whole.substring(0, part.length()) : whole);
        }
        return key;
    }

    /// Returns the rows that have one of the unique keys of a new row, in the order of the keys.
    List<TableRow> duplicatesOf(TableRow row) {
        Set<TableRow> found = new LinkedHashSet<>();
        keys.forEach((parts, index) -> {
            if (index.get(key(parts, row)) instanceof TableRow duplicate) {
                found.add(duplicate);
            }
        });
        return List.copyOf(found);
    }

    void add(TableRow row) {
        List<TableRow> duplicates = duplicatesOf(row);
        if (!duplicates.isEmpty()) {
            throw new Unsupported(
                    row.place(),
                    "the row has the same id or names as the row of "
                            + duplicates.getFirst().place() + ": remove one of them");
        }
        rows.add(row);
        sizeBytes += row.sizeBytes();
        keys.forEach((parts, index) -> {
            if (key(parts, row) instanceof List<String> key) {
                index.put(key, row);
            }
        });
        for (SqlColumn column : columns.values()) {
            if (column.isGenerated() && row.value(column.name()) instanceof SqlValue.Decimal(var id)) {
                continueIdsAt(id.longValue() + 1);
            }
        }
    }

    void remove(TableRow row) {
        rows.remove(row);
        sizeBytes -= row.sizeBytes();
        keys.forEach((parts, index) -> index.remove(key(parts, row)));
    }

    void continueIdsAt(long id) {
        nextId = Math.max(nextId, id);
    }

    SqlValue generateId() {
        if (!mayHaveSkippedIds) {
            return SqlValue.of(nextId++);
        }
        firstEstimatedId = Math.min(firstEstimatedId, nextId);
        return new SqlValue.EstimatedId(nextId++);
    }

    /// Notes that the next ids depend on the version and the settings of the server.
    void skipIds() {
        mayHaveSkippedIds = true;
    }

    /// Fails for an explicit id that a row with an estimated id may have.
    void requireCertain(SqlValue id) {
        if (id.asNumber().longValue() >= firstEstimatedId) {
            throw new Unsupported(UNCERTAIN_IDS);
        }
    }
}
