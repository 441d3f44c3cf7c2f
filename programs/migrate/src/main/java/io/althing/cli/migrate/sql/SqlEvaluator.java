package io.althing.cli.migrate.sql;

import static io.althing.cli.migrate.sql.ParsedStatement.name;
import static io.althing.cli.migrate.sql.SqlValue.Null.NULL;

import com.alibaba.druid.sql.ast.SQLExpr;
import com.alibaba.druid.sql.ast.SQLName;
import com.alibaba.druid.sql.ast.expr.SQLBinaryOpExpr;
import com.alibaba.druid.sql.ast.expr.SQLBinaryOperator;
import com.alibaba.druid.sql.ast.expr.SQLBooleanExpr;
import com.alibaba.druid.sql.ast.expr.SQLCharExpr;
import com.alibaba.druid.sql.ast.expr.SQLExistsExpr;
import com.alibaba.druid.sql.ast.expr.SQLInListExpr;
import com.alibaba.druid.sql.ast.expr.SQLIntegerExpr;
import com.alibaba.druid.sql.ast.expr.SQLMethodInvokeExpr;
import com.alibaba.druid.sql.ast.expr.SQLNotExpr;
import com.alibaba.druid.sql.ast.expr.SQLNullExpr;
import com.alibaba.druid.sql.ast.expr.SQLPropertyExpr;
import com.alibaba.druid.sql.ast.expr.SQLQueryExpr;
import com.alibaba.druid.sql.ast.statement.SQLExprTableSource;
import com.alibaba.druid.sql.ast.statement.SQLSelect;
import com.alibaba.druid.sql.ast.statement.SQLSelectQueryBlock;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Computes the expressions of one statement.
///
/// @param tables returns the table with a name, or throws [Unsupported]
/// @param scope the row whose columns an expression can name; null if there is none
record SqlEvaluator(
        ParsedStatement parsed,
        Session session,
        Function<SQLName, SqlTable> tables,
        @Nullable Scope scope,
        int depth) {
    private static final int DEPTH_MAX = 500;
    private static final int WILDCARDS_MAX = 3;

    /// A row of a table.
    ///
    /// @param name the alias of the table, or its name
    /// @param inserted the row that `VALUES(column)` reads; null outside `ON DUPLICATE KEY UPDATE`
    record Scope(
            SqlTable table,
            String name,
            TableRow row,
            @Nullable TableRow inserted) {}

    SqlEvaluator in(Scope inner) {
        return new SqlEvaluator(parsed, session, tables, inner, depth);
    }

    /// Computes a value that may never be used, and so postpones a failure.
    SqlValue valueOrUnknown(SQLExpr expression) {
        try {
            return value(expression);
        } catch (Unsupported e) {
            return e.at(parsed.statement().place());
        }
    }

    /// Returns whether a condition holds. A missing condition does.
    boolean holds(@Nullable SQLExpr condition) {
        return condition == null || isTrue(value(condition));
    }

    private static boolean isTrue(SqlValue value) {
        return value.asNumber().signum() != 0;
    }

    private SqlValue value(SQLExpr expression) {
        if (depth > DEPTH_MAX) {
            throw Unsupported.feature("an expression with more than " + DEPTH_MAX + " operators");
        }
        var inner = new SqlEvaluator(parsed, session, tables, scope, depth + 1);
        return switch (expression) {
            case SQLCharExpr placeholder -> parsed.literal(placeholder);
            case SQLNullExpr _ -> NULL;
            case SQLBooleanExpr truth -> SqlValue.of(truth.getBooleanValue());
            case SQLIntegerExpr integer ->
                new SqlValue.Decimal(new BigDecimal(integer.getNumber().toString()));
            case SQLName column -> scopeOf(column).row().value(column(column).name());
            case SQLBinaryOpExpr operation -> inner.operation(operation);
            case SQLNotExpr not -> not(inner.value(not.getExpr()));
            case SQLInListExpr in -> inner.in(in);
            case SQLMethodInvokeExpr call -> inner.call(call);
            case SQLExistsExpr exists ->
                SqlValue.of(inner.select(exists.getSubQuery()).isEmpty() == exists.isNot());
            case SQLQueryExpr query -> single(inner.select(query.getSubQuery()));
            default -> throw Unsupported.feature("an expression of this kind");
        };
    }

    private Scope scopeOf(SQLName column) {
        if (scope == null
                || column instanceof SQLPropertyExpr qualified
                        && !name(qualified.getOwner()).equals(scope.name())) {
            throw Unsupported.feature("the name " + name(column) + " at this place");
        }
        return scope;
    }

    private SqlColumn column(SQLName column) {
        return scopeOf(column).table().column(name(column));
    }

    private static SqlValue not(SqlValue value) {
        return value instanceof SqlValue.Null ? value : SqlValue.of(!isTrue(value));
    }

    private SqlValue in(SQLInListExpr in) {
        SqlValue result = SqlValue.of(false);
        for (SQLExpr candidate : in.getTargetList()) {
            SqlValue isEqual = compare(in.getExpr(), candidate, order -> order == 0, false);
            result = isTrue(result) || !isTrue(isEqual) && !(isEqual instanceof SqlValue.Null) ? result : isEqual;
        }
        return in.isNot() ? not(result) : result;
    }

    private SqlValue operation(SQLBinaryOpExpr operation) {
        SQLExpr left = operation.getLeft();
        SQLExpr right = operation.getRight();
        SQLBinaryOperator operator = operation.getOperator();
        return switch (operator) {
            case BooleanAnd -> logical(left, right, false);
            case BooleanOr -> logical(left, right, true);
            case Equality -> compare(left, right, order -> order == 0, false);
            case NotEqual, LessThanOrGreater -> compare(left, right, order -> order != 0, false);
            case LessThan -> compare(left, right, order -> order < 0, true);
            case LessThanOrEqual -> compare(left, right, order -> order <= 0, true);
            case GreaterThan -> compare(left, right, order -> order > 0, true);
            case GreaterThanOrEqual -> compare(left, right, order -> order >= 0, true);
            case Like -> like(left, right);
            case NotLike -> not(like(left, right));
            case Is, IsNot -> {
                SqlValue value = value(left);
                if (!(right instanceof SQLNullExpr) || value instanceof SqlValue.Unknown) {
                    throw Unsupported.feature("this use of IS");
                }
                yield SqlValue.of((value instanceof SqlValue.Null) == (operator == SQLBinaryOperator.Is));
            }
            case Add, Subtract -> {
                SqlValue first = value(left);
                SqlValue second = value(right);
                BigDecimal sign = operator == SQLBinaryOperator.Add ? BigDecimal.ONE : BigDecimal.ONE.negate();
                yield first instanceof SqlValue.Null || second instanceof SqlValue.Null
                        ? NULL
                        : new SqlValue.Decimal(
                                first.asNumber().add(second.asNumber().multiply(sign)));
            }
            default -> throw Unsupported.feature("the operator " + operator.name);
        };
    }

    /// Computes AND or OR.
    ///
    /// @param decisive the value of one side that decides the result
    private SqlValue logical(SQLExpr left, SQLExpr right, boolean decisive) {
        if (decisive
                && session.hasMode("PIPES_AS_CONCAT|ANSI")
                && parsed.statement().has("||")) {
            throw Unsupported.feature("the operator || for texts");
        }
        boolean hasNull = false;
        for (SQLExpr side : List.of(left, right)) {
            SqlValue value = value(side);
            hasNull |= value instanceof SqlValue.Null;
            if (!(value instanceof SqlValue.Null) && isTrue(value) == decisive) {
                return SqlValue.of(decisive);
            }
        }
        return hasNull ? NULL : SqlValue.of(!decisive);
    }

    private SqlValue compare(SQLExpr left, SQLExpr right, IntPredicate test, boolean isOrdered) {
        SqlValue first = value(left);
        SqlValue second = value(right);
        if (first instanceof SqlValue.Null || second instanceof SqlValue.Null) {
            return NULL;
        }
        if (isNumber(first) || isNumber(second)) {
            return SqlValue.of(test.test(first.asNumber().compareTo(second.asNumber())));
        }
        if (isOrdered) {
            throw Unsupported.feature("a comparison of texts by their order");
        }
        Collation collation = collation(left, right);
        return SqlValue.of(test.test(collation.key(first.asText()).equals(collation.key(second.asText())) ? 0 : 1));
    }

    private static boolean isNumber(SqlValue value) {
        return value instanceof SqlValue.Decimal || value instanceof SqlValue.EstimatedId;
    }

    /// Returns the collation of the column that a comparison has.
    private Collation collation(SQLExpr left, SQLExpr right) {
        if (left instanceof SQLName || right instanceof SQLName) {
            return column((SQLName) (left instanceof SQLName ? left : right)).collation();
        }
        throw Unsupported.feature("a comparison of texts without a column");
    }

    private SqlValue like(SQLExpr left, SQLExpr right) {
        SqlValue text = value(left);
        SqlValue given = value(right);
        if (text instanceof SqlValue.Null || given instanceof SqlValue.Null) {
            return NULL;
        }
        Collation collation = collation(left, right);
        String pattern = collation.folded(given.asText());
        // More wildcards could make the match take hours.
        if (pattern.contains("\\")
                || pattern.chars().filter(each -> each == '%').count() > WILDCARDS_MAX) {
            throw Unsupported.feature("this pattern of LIKE");
        }
        String regex = Pattern.quote(pattern).replace("%", "\\E.*\\Q").replace("_", "\\E.\\Q");
        return SqlValue.of(collation.folded(text.asText()).matches("(?s)" + regex));
    }

    private SqlValue call(SQLMethodInvokeExpr call) {
        String function = call.getMethodName().toUpperCase(Locale.ROOT);
        List<SQLExpr> arguments = call.getArguments();
        if (function.equals("VALUES")
                && arguments.size() == 1
                && scope != null
                && scope.inserted() instanceof TableRow inserted) {
            return inserted.value(
                    scope.table().column(name(arguments.getFirst())).name());
        }
        if (function.equals("LAST_INSERT_ID") && arguments.isEmpty()) {
            return session.lastInsertId;
        }
        if (call.getOwner() != null || call.getFrom() != null || call.getUsing() != null) {
            throw Unsupported.feature("this use of the function " + function);
        }
        return SqlFunctions.call(function, arguments.stream().map(this::value).toList());
    }

    private static SqlValue single(List<List<SqlValue>> rows) {
        if (rows.size() > 1 || !rows.isEmpty() && rows.getFirst().size() > 1) {
            throw new Unsupported("a subquery returns several values: correct it");
        }
        return rows.isEmpty() ? NULL : rows.getFirst().getFirst();
    }

    /// Runs a query that filters the rows of at most one table.
    List<List<SqlValue>> select(SQLSelect select) {
        if (!(select.getQuery() instanceof SQLSelectQueryBlock query)
                || parsed.statement().has("GROUP", "HAVING", "LIMIT", "DISTINCT", "WITH", "ORDER", "OVER")
                || parsed.statement().has("COUNT", "MAX", "MIN", "SUM", "AVG", "GROUP_CONCAT")) {
            throw Unsupported.feature("a query of this kind");
        }
        List<SqlEvaluator> candidates = List.of(this);
        if (query.getFrom() instanceof SQLExprTableSource from
                && !name(from.getExpr()).equals("dual")) {
            SqlTable table = tables.apply(from.getName());
            candidates = table.rows().stream()
                    .map(row -> in(new Scope(table, alias(from), row, null)))
                    .toList();
        } else if (query.getFrom() != null && !(query.getFrom() instanceof SQLExprTableSource)) {
            throw Unsupported.feature("a query of several tables");
        }
        List<List<SqlValue>> rows = new ArrayList<>();
        for (SqlEvaluator candidate : candidates) {
            if (candidate.holds(query.getWhere())) {
                rows.add(query.getSelectList().stream()
                        .map(item -> candidate.valueOrUnknown(item.getExpr()))
                        .toList());
            }
        }
        return rows;
    }

    static String alias(SQLExprTableSource source) {
        return source.getAlias() == null
                ? name(source.getExpr())
                : source.getAlias().replace("`", "").toLowerCase(Locale.ROOT);
    }
}
