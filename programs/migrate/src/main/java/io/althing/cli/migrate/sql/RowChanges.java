package io.althing.cli.migrate.sql;

import static io.althing.cli.migrate.sql.ParsedStatement.name;
import static io.althing.cli.migrate.sql.SqlValue.Null.NULL;

import com.alibaba.druid.sql.ast.SQLExpr;
import com.alibaba.druid.sql.ast.expr.SQLBinaryOpExpr;
import com.alibaba.druid.sql.ast.expr.SQLBinaryOperator;
import com.alibaba.druid.sql.ast.expr.SQLDefaultExpr;
import com.alibaba.druid.sql.ast.statement.SQLExprTableSource;
import com.alibaba.druid.sql.ast.statement.SQLInsertStatement.ValuesClause;
import com.alibaba.druid.sql.ast.statement.SQLReplaceStatement;
import com.alibaba.druid.sql.ast.statement.SQLSelect;
import com.alibaba.druid.sql.ast.statement.SQLTableSource;
import com.alibaba.druid.sql.dialect.mysql.ast.statement.MySqlDeleteStatement;
import com.alibaba.druid.sql.dialect.mysql.ast.statement.MySqlInsertStatement;
import com.alibaba.druid.sql.dialect.mysql.ast.statement.MySqlUpdateStatement;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/// Runs one `INSERT`, `REPLACE`, `UPDATE` or `DELETE` on a table.
final class RowChanges {
    private record Assignment(String column, SQLExpr value) {}

    /// The values of a new row, in the order of the statement's columns. Null stands for `DEFAULT`.
    private record Given(List<@Nullable SqlValue> values, String place) {}

    private final SqlTable table;
    private final SqlEvaluator evaluator;
    private final ParsedStatement parsed;
    private final Session session;
    private final boolean isStrict;
    private final boolean generatesForZero;

    RowChanges(SqlTable table, SqlEvaluator evaluator) {
        this.table = table;
        this.evaluator = evaluator;
        this.parsed = evaluator.parsed();
        this.session = evaluator.session();
        this.isStrict = session.isStrict() && !parsed.statement().has("IGNORE");
        this.generatesForZero = !session.hasMode("NO_AUTO_VALUE_ON_ZERO");
    }

    void run() {
        if (parsed.statement().has("LIMIT", "PARTITION", "RETURNING", ":=")) {
            throw Unsupported.feature("LIMIT, PARTITION, RETURNING or := in a change of this table");
        }
        switch (parsed.tree()) {
            case MySqlInsertStatement insert ->
                insert(
                        insert.getColumns(),
                        insert.getValuesList(),
                        insert.getQuery(),
                        (row, duplicates) -> handleDuplicate(insert, row, duplicates.getFirst()));
            case SQLReplaceStatement replace ->
                insert(
                        replace.getColumns(),
                        replace.getValuesList(),
                        replace.getQuery() == null ? null : replace.getQuery().getSubQuery(),
                        (row, duplicates) -> {
                            duplicates.forEach(table::remove);
                            table.add(row);
                        });
            case MySqlUpdateStatement update
            when !update.isIgnore() -> {
                List<Assignment> assignments = update.getItems().stream()
                        .map(item -> new Assignment(name(item.getColumn()), item.getValue()))
                        .toList();
                matching(update.getTableSource(), update.getWhere()).forEach(scope -> update(scope, assignments));
            }
            case MySqlDeleteStatement delete
            when delete.getFrom() == null && delete.getUsing() == null ->
                matching(delete.getTableSource(), delete.getWhere()).forEach(scope -> table.remove(scope.row()));
            default -> throw Unsupported.feature("this form of the statement");
        }
    }

    private List<SqlEvaluator.Scope> matching(SQLTableSource source, @Nullable SQLExpr condition) {
        if (!(source instanceof SQLExprTableSource single)) {
            throw Unsupported.feature("a change of several tables in one statement");
        }
        return table.rows().stream()
                .map(row -> new SqlEvaluator.Scope(table, SqlEvaluator.alias(single), row, null))
                .filter(scope -> evaluator.in(scope).holds(condition))
                .toList();
    }

    /// Changes a row. As in MySQL, each assignment sees the results of those before it.
    private void update(SqlEvaluator.Scope scope, List<Assignment> assignments) {
        String place = parsed.statement().place();
        var changed = new TableRow(scope.row().values, place);
        SqlEvaluator inRow = evaluator.in(new SqlEvaluator.Scope(table, scope.name(), changed, scope.inserted()));
        for (Assignment assignment : assignments) {
            SqlColumn column = table.column(assignment.column());
            SqlValue value = assignment.value() instanceof SQLDefaultExpr
                    ? column.omitted(isStrict, place)
                    : column.stored(inRow.valueOrUnknown(assignment.value()), isStrict, place);
            if (column.isGenerated()) {
                table.requireCertain(value);
                table.skipIds();
            }
            changed.values.put(column.name(), value);
        }
        table.remove(scope.row());
        table.add(changed);
    }

    private void handleDuplicate(MySqlInsertStatement insert, TableRow row, TableRow duplicate) {
        List<Assignment> assignments = new ArrayList<>();
        for (SQLExpr each : insert.getDuplicateKeyUpdate()) {
            if (!(each instanceof SQLBinaryOpExpr assignment)
                    || assignment.getOperator() != SQLBinaryOperator.Equality) {
                throw Unsupported.feature("this form of ON DUPLICATE KEY UPDATE");
            }
            assignments.add(new Assignment(name(assignment.getLeft()), assignment.getRight()));
        }
        if (!assignments.isEmpty()) {
            update(new SqlEvaluator.Scope(table, name(insert.getTableName()), duplicate, row), assignments);
        } else if (!insert.isIgnore()) {
            // This reports the duplicate.
            table.add(row);
        }
        table.skipIds();
        session.lastInsertId =
                Unsupported.feature("LAST_INSERT_ID after a duplicate").at(row.place());
    }

    private void insert(
            List<SQLExpr> named,
            List<ValuesClause> clauses,
            @Nullable SQLSelect query,
            BiConsumer<TableRow, List<TableRow>> ifDuplicate) {
        if (named.isEmpty() && table.origin == SqlTable.Origin.ASSUMED) {
            throw new Unsupported("the order of the columns is unknown: name them, or add the CREATE TABLE");
        }
        List<SqlColumn> columns = named.isEmpty()
                ? List.copyOf(table.columns.values())
                : named.stream().map(each -> table.column(name(each))).toList();
        List<Given> rows = given(clauses, query);
        int generated = 0;
        boolean hasExplicitId = false;
        for (Given given : rows) {
            TableRow row = row(columns, given);
            if (generateId(row) instanceof SqlValue id) {
                session.lastInsertId = generated++ == 0 ? id : session.lastInsertId;
            } else {
                hasExplicitId = true;
            }
            // InnoDB reserves ids for all rows of a statement, and does not return those that it has not used.
            if (generated > 0 && hasExplicitId) {
                table.skipIds();
            }
            List<TableRow> duplicates = table.duplicatesOf(row);
            if (duplicates.isEmpty()) {
                table.add(row);
            } else {
                ifDuplicate.accept(row, duplicates);
            }
        }
        if (query != null && generated > 1) {
            table.skipIds();
        }
    }

    private List<Given> given(List<ValuesClause> clauses, @Nullable SQLSelect query) {
        List<Given> rows = new ArrayList<>();
        if (query != null) {
            evaluator
                    .select(query)
                    .forEach(row -> rows.add(
                            new Given(new ArrayList<>(row), parsed.statement().place())));
            // The order of the selected rows depends on the index that the server chooses.
            if (rows.size() > 1) {
                table.skipIds();
            }
            return rows;
        }
        for (ValuesClause clause : clauses) {
            List<@Nullable SqlValue> values = new ArrayList<>();
            for (SQLExpr each : clause.getValues()) {
                values.add(each instanceof SQLDefaultExpr ? null : evaluator.valueOrUnknown(each));
            }
            rows.add(new Given(values, parsed.place(clause.getValues())));
        }
        if (rows.isEmpty()) {
            throw new Unsupported("the statement has no values: the file may be cut off");
        }
        return rows;
    }

    private TableRow row(List<SqlColumn> columns, Given given) {
        if (given.values().size() != columns.size()) {
            throw new Unsupported(
                    given.place(),
                    "the row has " + given.values().size() + " values for " + columns.size() + " columns: correct it");
        }
        Map<String, SqlValue> values = new HashMap<>();
        for (int i = 0; i < columns.size(); i++) {
            SqlColumn column = columns.get(i);
            SqlValue value = given.values().get(i);
            if (value == null && column.isGenerated()) {
                values.put(column.name(), SqlValue.of(0));
            } else if (value != null && !(column.isGenerated() && value.equals(NULL))) {
                values.put(column.name(), column.stored(value, isStrict, given.place()));
            }
        }
        for (SqlColumn column : table.columns.values()) {
            if (!column.isGenerated()) {
                values.computeIfAbsent(column.name(), _ -> column.omitted(isStrict, given.place()));
            }
        }
        return new TableRow(values, given.place());
    }

    /// Gives a new row an id if it needs one. Returns that id, or null.
    private @Nullable SqlValue generateId(TableRow row) {
        for (SqlColumn column : table.columns.values()) {
            SqlValue given = row.value(column.name());
            if (column.isGenerated()
                    && (given instanceof SqlValue.Null
                            || generatesForZero && given.asNumber().signum() == 0)) {
                SqlValue id = table.generateId();
                row.values.put(column.name(), id);
                return id;
            } else if (column.isGenerated()) {
                table.requireCertain(given);
            }
        }
        return null;
    }
}
