package io.althing.feature.messaging.state.filter;

import io.althing.feature.messaging.state.filter.SqlTokens.Token;
import io.althing.feature.messaging.state.model.Message;
import io.althing.store.data.Limit;
import io.althing.store.data.WorkBudget;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;

/// Parses conditions in a subset of SQL 92, such as `price > 10 AND region = 'EU'`. It supports
/// comparisons, `BETWEEN`, `IN` and `IS NULL`, combined with `AND`, `OR`, `NOT` and parentheses.
/// Feature level 3 adds `CONTAINS`, `STARTSWITH` and `ENDSWITH`, and signs and parentheses in operands.
final class SqlCondition {
    /// The maximum nesting depth. Each level is a recursive call on the thread that applies the
    /// log, whose stack must not overflow.
    @Limit(of = "nesting of an SQL filter", per = Limit.Per.REQUEST)
    private static final int DEPTH_MAX = 50;

    /// Each search reads a whole property, so their number bounds the time for one message.
    @Limit(of = "uses of CONTAINS in an SQL filter", per = Limit.Per.REQUEST)
    private static final int SEARCHES_MAX = 16;

    private static final List<String> SEARCHES = List.of("CONTAINS", "STARTSWITH", "ENDSWITH");

    private static final List<String> KEYWORDS =
            List.of("AND", "OR", "NOT", "BETWEEN", "IN", "IS", "NULL", "TRUE", "FALSE");

    /// The tokens that may follow a complete condition. The empty string stands for the end of the
    /// text.
    private static final List<String> CONTINUATIONS = List.of("AND", "OR", ")", "");

    /// A parsed condition, which can be evaluated for a message.
    interface Condition {
        Truth test(Message message);
    }

    private final SqlTokens tokens;
    private final WorkBudget budget;
    private final boolean isExtended;
    private int depth;
    private int searches;

    private SqlCondition(String text, WorkBudget budget, boolean isExtended) {
        this.tokens = new SqlTokens(text, isExtended);
        this.budget = budget;
        this.isExtended = isExtended;
    }

    /// Parses a condition.
    ///
    /// @param budget is charged when the condition searches in a property
    /// @param isExtended whether the syntax of feature level 3 is allowed
    /// @throws IllegalArgumentException if the text is not valid; the message names the wrong part
    static Condition parse(String text, WorkBudget budget, boolean isExtended) {
        var parser = new SqlCondition(text, budget, isExtended);
        var condition = parser.parseOr();
        if (parser.tokens.peek().kind() != SqlTokens.Kind.END) {
            throw new IllegalArgumentException("the condition needs AND or OR before " + parser.tokens.peek());
        }
        return condition;
    }

    private Condition parseOr() {
        var parts = new ArrayList<Condition>();
        do {
            parts.add(parseAnd());
        } while (tokens.skip("OR"));
        return combine(parts, Truth.TRUE);
    }

    private Condition parseAnd() {
        var parts = new ArrayList<Condition>();
        do {
            parts.add(parseNot());
        } while (tokens.skip("AND"));
        return combine(parts, Truth.FALSE);
    }

    /// Combines conditions with OR if `decisive` is true, and with AND if it is false. The result
    /// is `decisive` if any part has that value. Otherwise it is unknown if any part is unknown,
    /// and else the opposite of `decisive`.
    private static Condition combine(List<Condition> parts, Truth decisive) {
        return parts.size() == 1
                ? parts.getFirst()
                : message -> {
                    var result = decisive.not();
                    for (Condition part : parts) {
                        var value = part.test(message);
                        if (value == decisive) {
                            return decisive;
                        }
                        result = value == Truth.UNKNOWN ? value : result;
                    }
                    return result;
                };
    }

    private void descend() {
        if (++depth > DEPTH_MAX) {
            throw new IllegalArgumentException("the condition has more than " + DEPTH_MAX + " levels");
        }
    }

    private Condition parseNot() {
        descend();
        Condition condition;
        if (tokens.skip("NOT")) {
            condition = not(parseNot());
        } else if (!(isExtended && tokens.isAtEnclosedOperand()) && tokens.skip("(")) {
            condition = parseOr();
            tokens.expect(")");
        } else {
            condition = comparison();
        }
        depth--;
        return condition;
    }

    private static Condition not(Condition condition) {
        return message -> condition.test(message).not();
    }

    private Condition comparison() {
        var left = operand();
        if (tokens.skip("IS")) {
            boolean isNot = tokens.skip("NOT");
            tokens.expect("NULL");
            return message -> Truth.of((left.of(message) == null) != isNot);
        }
        boolean isNegated = tokens.skip("NOT");
        if (isExtended && SEARCHES.stream().anyMatch(tokens.peek()::is)) {
            return search(left, isNegated);
        }
        if (isNegated) {
            return not(range(left));
        }
        if (tokens.peek().is("BETWEEN") || tokens.peek().is("IN")) {
            return range(left);
        }
        if (left.kind() == SqlOperand.Kind.BOOLEAN && CONTINUATIONS.stream().anyMatch(tokens.peek()::is)) {
            return _ -> Truth.of(left.text().equals("TRUE"));
        }
        var sign = tokens.take();
        return switch (sign.text()) {
            case "=" -> equal(left, operand());
            case "<>", "!=" -> not(equal(left, operand()));
            case "<" -> ordered(left, operand(), sign, order -> order < 0);
            case "<=" -> ordered(left, operand(), sign, order -> order <= 0);
            case ">" -> ordered(left, operand(), sign, order -> order > 0);
            case ">=" -> ordered(left, operand(), sign, order -> order >= 0);
            default -> throw new IllegalArgumentException("the condition needs a comparison, not " + sign);
        };
    }

    /// Parses the search that follows an operand. As in RocketMQ, both the search and its negation are
    /// false if the property is missing or the wanted text is empty.
    private Condition search(SqlOperand left, boolean isNegated) {
        var sign = tokens.take();
        var wanted = tokens.take();
        if (wanted.kind() != SqlTokens.Kind.TEXT) {
            throw new IllegalArgumentException(sign + " needs a text in quotes, not " + wanted);
        }
        if (wanted.text().isEmpty()) {
            return _ -> Truth.FALSE;
        }
        Predicate<String> isFound = sign.is("CONTAINS")
                ? containing(wanted.text())
                : value -> sign.is("STARTSWITH") ? value.startsWith(wanted.text()) : value.endsWith(wanted.text());
        return message -> Truth.of(left.of(message) instanceof String value && isFound.test(value) != isNegated);
    }

    private Predicate<String> containing(String wanted) {
        if (++searches > SEARCHES_MAX) {
            throw new IllegalArgumentException("a condition can use CONTAINS at most " + SEARCHES_MAX + " times");
        }
        var search = new TextSearch(wanted);
        return value -> {
            budget.step(value.length());
            return search.isFoundIn(value);
        };
    }

    /// Parses the `BETWEEN` or `IN` clause that follows an operand.
    private Condition range(SqlOperand left) {
        if (tokens.peek().is("BETWEEN")) {
            var sign = tokens.take();
            var from = ordered(left, operand(), sign, order -> order >= 0);
            tokens.expect("AND");
            var to = ordered(left, operand(), sign, order -> order <= 0);
            return combine(List.of(from, to), Truth.FALSE);
        }
        tokens.expect("IN");
        tokens.expect("(");
        var values = new ArrayList<Condition>();
        do {
            values.add(equal(left, operand()));
        } while (tokens.skip(","));
        tokens.expect(")");
        return combine(values, Truth.TRUE);
    }

    private static Condition equal(SqlOperand left, SqlOperand right) {
        return message -> left.isEqual(right, message);
    }

    private static Condition ordered(SqlOperand left, SqlOperand right, Token sign, SqlOperand.Order order) {
        for (SqlOperand each : List.of(left, right)) {
            if (each.kind() == SqlOperand.Kind.TEXT || each.kind() == SqlOperand.Kind.BOOLEAN) {
                throw new IllegalArgumentException(sign + " compares numbers, not \"" + each.text() + "\"");
            }
        }
        return message -> left.compares(right, message, order);
    }

    private SqlOperand operand() {
        var first = tokens.peek();
        if (!isExtended || !(first.is("(") || first.is("-") || first.is("+"))) {
            return plainOperand();
        }
        descend();
        tokens.take();
        var inner = operand();
        depth--;
        if (first.is("(")) {
            tokens.expect(")");
        } else if (inner.kind() != SqlOperand.Kind.NUMBER) {
            throw new IllegalArgumentException(first + " needs a number, not \"" + inner.text() + "\"");
        }
        return first.is("-") ? inner.negated() : inner;
    }

    private SqlOperand plainOperand() {
        var token = tokens.take();
        return switch (token.kind()) {
            case TEXT -> new SqlOperand(SqlOperand.Kind.TEXT, token.text(), isExtended);
            case NUMBER -> new SqlOperand(SqlOperand.Kind.NUMBER, token.text().replaceFirst("[Ll]$", ""), isExtended);
            case WORD -> {
                String upper = token.text().toUpperCase(Locale.ROOT);
                if (upper.equals("TRUE") || upper.equals("FALSE")) {
                    yield new SqlOperand(SqlOperand.Kind.BOOLEAN, upper, isExtended);
                }
                if (KEYWORDS.contains(upper)) {
                    throw expected(token);
                }
                yield new SqlOperand(SqlOperand.Kind.PROPERTY, token.text(), isExtended);
            }
            case SIGN, END -> throw expected(token);
        };
    }

    private static IllegalArgumentException expected(Token token) {
        return new IllegalArgumentException("the condition needs a property or a value, not " + token);
    }
}
