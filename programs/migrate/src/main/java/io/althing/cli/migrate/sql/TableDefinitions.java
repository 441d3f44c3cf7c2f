package io.althing.cli.migrate.sql;

import static io.althing.cli.migrate.sql.ParsedStatement.name;

import com.alibaba.druid.sql.ast.SQLExpr;
import com.alibaba.druid.sql.ast.expr.SQLIntegerExpr;
import com.alibaba.druid.sql.ast.expr.SQLMethodInvokeExpr;
import com.alibaba.druid.sql.ast.statement.SQLAlterTableAddColumn;
import com.alibaba.druid.sql.ast.statement.SQLAlterTableAddConstraint;
import com.alibaba.druid.sql.ast.statement.SQLAlterTableAddIndex;
import com.alibaba.druid.sql.ast.statement.SQLAlterTableDisableKeys;
import com.alibaba.druid.sql.ast.statement.SQLAlterTableEnableKeys;
import com.alibaba.druid.sql.ast.statement.SQLAlterTableItem;
import com.alibaba.druid.sql.ast.statement.SQLAlterTableStatement;
import com.alibaba.druid.sql.ast.statement.SQLColumnDefinition;
import com.alibaba.druid.sql.ast.statement.SQLColumnPrimaryKey;
import com.alibaba.druid.sql.ast.statement.SQLColumnUniqueKey;
import com.alibaba.druid.sql.ast.statement.SQLCreateIndexStatement;
import com.alibaba.druid.sql.ast.statement.SQLCreateTableStatement;
import com.alibaba.druid.sql.ast.statement.SQLNotNullConstraint;
import com.alibaba.druid.sql.ast.statement.SQLSelectOrderByItem;
import com.alibaba.druid.sql.dialect.mysql.ast.MySqlKey;
import com.alibaba.druid.sql.dialect.mysql.ast.MySqlPrimaryKey;
import com.alibaba.druid.sql.dialect.mysql.ast.MySqlUnique;
import com.alibaba.druid.sql.dialect.mysql.ast.statement.MySqlAlterTableModifyColumn;
import com.alibaba.druid.sql.dialect.mysql.ast.statement.MySqlAlterTableOption;
import com.alibaba.druid.sql.dialect.mysql.ast.statement.MySqlTableIndex;
import io.althing.cli.migrate.sql.SqlTable.KeyPart;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Runs `CREATE TABLE`, `ALTER TABLE` or `CREATE INDEX` for one table.
record TableDefinitions(SqlTable table, ParsedStatement parsed, SqlEvaluator evaluator) {
    private static final Pattern NEXT_ID = Pattern.compile("(?i)\\bAUTO_INCREMENT[ =]+(\\d{1,18})");

    void run() {
        switch (parsed.tree()) {
            case SQLCreateTableStatement create
            when create.getSelect() == null && create.getLike() == null ->
                create.getTableElementList().forEach(this::add);
            case SQLAlterTableStatement alter -> {
                if (alter.isIgnore() || parsed.statement().has("CONVERT")) {
                    throw Unsupported.feature("this form of ALTER TABLE");
                }
                alter.getItems().forEach(this::alter);
            }
            case SQLCreateIndexStatement index -> {
                if ("UNIQUE".equalsIgnoreCase(index.getType())) {
                    addKey(index.getItems());
                }
            }
            default -> throw Unsupported.feature("this definition of a table");
        }
        Matcher nextId = NEXT_ID.matcher(parsed.statement().outerWords());
        if (nextId.find()) {
            table.continueIdsAt(Long.parseLong(nextId.group(1)));
        }
    }

    private void add(Object element) {
        switch (element) {
            case SQLColumnDefinition column -> define(column);
            case MySqlPrimaryKey key -> addKey(key.getColumns());
            case MySqlUnique key -> addKey(key.getColumns());
            case MySqlKey _, MySqlTableIndex _ -> {}
            default -> throw Unsupported.feature("a foreign key or a check in this table");
        }
    }

    private void alter(SQLAlterTableItem item) {
        switch (item) {
            case SQLAlterTableDisableKeys _, SQLAlterTableEnableKeys _, MySqlAlterTableOption _ -> {}
            case SQLAlterTableAddConstraint constraint -> add(constraint.getConstraint());
            case SQLAlterTableAddIndex index -> {
                if (index.isUnique()) {
                    addKey(index.getItems());
                }
            }
            case SQLAlterTableAddColumn added -> {
                for (SQLColumnDefinition column : added.getColumns()) {
                    if (!table.columns.containsKey(name(column.getName()))) {
                        define(column);
                        move(name(column.getName()));
                    }
                }
            }
            case MySqlAlterTableModifyColumn modified -> {
                define(modified.getNewColumnDefinition());
                move(name(modified.getNewColumnDefinition().getName()));
            }
            default -> throw Unsupported.feature("this form of ALTER TABLE");
        }
    }

    /// Moves a column if its part of the statement ends with `FIRST` or `AFTER`.
    private void move(String column) {
        for (Statement part : parsed.statement().split()) {
            int last = part.tokens().size() - 1;
            boolean isFirst = part.at(last).is("FIRST");
            SqlToken subject = part.at(part.skip(part.indexOf("ADD", "MODIFY") + 1, "COLUMN", "IF", "NOT", "EXISTS"));
            if (subject.folded().equals(column) && (isFirst || part.at(last - 1).is("AFTER"))) {
                SqlColumn moved = table.column(column);
                String after =
                        isFirst ? "" : table.column(part.at(last).folded()).name();
                List<SqlColumn> others = table.columns.values().stream()
                        .filter(each -> !each.name().equals(column))
                        .toList();
                table.columns.clear();
                if (isFirst) {
                    table.columns.put(column, moved);
                }
                for (SqlColumn other : others) {
                    table.columns.put(other.name(), other);
                    if (other.name().equals(after)) {
                        table.columns.put(column, moved);
                    }
                }
            }
        }
    }

    /// Adds or replaces a column, and converts the rows to it.
    private void define(SQLColumnDefinition definition) {
        String name = name(definition.getName());
        String place = parsed.statement().place();
        if (definition.getDataType() == null) {
            throw new Unsupported("the column " + name + " has no type: correct the statement");
        }
        if (definition.getAsExpr() != null || definition.getGeneratedAlwaysAs() != null) {
            throw Unsupported.feature("the computed column " + name);
        }
        List<SQLExpr> arguments = definition.getDataType().getArguments();
        var constraints = definition.getConstraints();
        boolean isPrimary = constraints.stream().anyMatch(SQLColumnPrimaryKey.class::isInstance);
        var column = new SqlColumn(
                name,
                definition.getDataType().getName().toLowerCase(Locale.ROOT),
                !arguments.isEmpty() && arguments.getFirst() instanceof SQLIntegerExpr length
                        ? length.getNumber().intValue()
                        : 0,
                table.collation.overriddenBy(definition.toString().replaceAll("`[^`]*`", "")),
                !isPrimary && constraints.stream().noneMatch(SQLNotNullConstraint.class::isInstance),
                definition.isAutoIncrement(),
                definition.getDefaultExpr() == null ? null : evaluator.valueOrUnknown(definition.getDefaultExpr()));
        boolean isNew = table.columns.put(name, column) == null;
        List<TableRow> rows = table.rows();
        for (TableRow row : rows) {
            row.values.put(name, isNew ? column.omitted(false, place) : column.stored(row.value(name), true, place));
        }
        table.refill(rows);
        if (isPrimary || constraints.stream().anyMatch(SQLColumnUniqueKey.class::isInstance)) {
            table.addKey(List.of(new KeyPart(name, 0)));
        }
    }

    private void addKey(List<SQLSelectOrderByItem> items) {
        table.addKey(items.stream()
                .map(item -> item.getExpr() instanceof SQLMethodInvokeExpr prefix
                                && prefix.getArguments().size() == 1
                                && prefix.getArguments().getFirst() instanceof SQLIntegerExpr length
                        ? new KeyPart(
                                prefix.getMethodName().replace("`", "").toLowerCase(Locale.ROOT),
                                length.getNumber().intValue())
                        : new KeyPart(name(item.getExpr()), 0))
                .toList());
    }
}
