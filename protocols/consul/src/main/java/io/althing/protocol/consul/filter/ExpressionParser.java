package io.althing.protocol.consul.filter;

import com.fasterxml.jackson.databind.node.ArrayNode;
import io.althing.platform.program.Regex;
import io.althing.platform.program.Steps;
import io.althing.protocol.consul.http.ApiException;
import io.althing.store.data.Limit;
import java.util.ArrayList;
import java.util.List;

/// Parses a filter expression. `not` has the highest precedence, followed by `and`, and then `or`.
final class ExpressionParser {
    @Limit(of = "filter", per = Limit.Per.REQUEST, unit = Limit.Unit.CHARACTERS)
    private static final int LENGTH_MAX = 8_192;

    /// The maximum nesting depth of parentheses and `not`.
    @Limit(of = "nesting of a filter", per = Limit.Per.REQUEST)
    private static final int DEPTH_MAX = 100;

    private static final int COMPARISON_STEPS = 10;

    private final List<Token> tokens;
    private final Steps compilation = new Steps("the filter");
    private int next;
    private int depth;

    ExpressionParser(String text) {
        if (text.length() > LENGTH_MAX) {
            throw Token.refused("it has more than " + LENGTH_MAX + " characters");
        }
        tokens = Token.split(text);
    }

    /// Parses the whole text.
    ///
    /// @throws ApiException if the expression is not valid
    Expression parse() {
        Expression expression = parseOr();
        if (next < tokens.size()) {
            throw unexpected("\"and\", \"or\" or the end");
        }
        return expression;
    }

    private Expression parseOr() {
        Expression first = parseAnd();
        while (skip("or")) {
            Expression one = first;
            Expression other = parseAnd();
            first = (object, steps) -> one.test(object, steps) || other.test(object, steps);
        }
        return first;
    }

    private Expression parseAnd() {
        Expression first = parseTerm();
        while (skip("and")) {
            Expression one = first;
            Expression other = parseTerm();
            first = (object, steps) -> one.test(object, steps) && other.test(object, steps);
        }
        return first;
    }

    private Expression parseTerm() {
        if (++depth > DEPTH_MAX) {
            throw Token.refused("it is nested more than " + DEPTH_MAX + " times");
        }
        Expression expression;
        if (skip("not")) {
            Expression negated = parseTerm();
            expression = (object, steps) -> !negated.test(object, steps);
        } else if (skip("(")) {
            expression = parseOr();
            expect(")");
        } else {
            expression = parseComparison();
        }
        depth--;
        return expression;
    }

    private Expression parseComparison() {
        Token first = take("a field or a value");
        boolean isNegated = skip("not");
        if (skip("in")) {
            return test(
                    selector(take("a field")), isNegated, (value, _) -> FilterOperator.contains(value, first.text()));
        }
        // An index in brackets can stand between the first word and "not".
        Selector selector = selector(first);
        if (isNegated || skip("not")) {
            return parseSearch(selector, true);
        }
        if (skip("is")) {
            boolean isNot = skip("not");
            expect("empty");
            return test(selector, !isNot, (value, _) -> !FilterOperator.isEmpty(value));
        }
        boolean isUnequal = skip("!=");
        if (isUnequal || skip("==")) {
            String expected = value();
            return test(selector, isUnequal, (value, _) -> FilterOperator.equal(value, expected));
        }
        return parseSearch(selector, false);
    }

    private Expression parseSearch(Selector selector, boolean isNegated) {
        if (skip("contains")) {
            String expected = value();
            return test(selector, isNegated, (value, _) -> FilterOperator.contains(value, expected));
        }
        expect("matches");
        Regex pattern = Regex.compile(value(), compilation);
        return test(selector, isNegated, (value, steps) -> FilterOperator.matches(value, pattern, steps));
    }

    /// Returns a comparison that charges its cost to the step limit. As in Consul, a negation applies
    /// to each element of a list, and a key that a map lacks passes only negated comparisons.
    private static Expression test(Selector selector, boolean isNegated, Expression comparison) {
        return (object, steps) -> selector.anyMatch(object, value -> {
            steps.charge(COMPARISON_STEPS * (value instanceof ArrayNode list ? 1L + list.size() : 1)
                    + value.asText("").length());
            return (!value.isMissingNode() && comparison.test(value, steps)) != isNegated;
        });
    }

    private String value() {
        return take("a value").text();
    }

    /// Parses the path of a field, whose nested parts are written as `.name` or `["name"]`.
    private Selector selector(Token first) {
        if (first.kind() != Token.Kind.WORD) {
            throw Token.refused("\"" + first.text() + "\" is not a field name");
        }
        if (first.text().contains("..")) {
            throw Token.refused("\"" + first.text() + "\" has no field name between two dots");
        }
        List<String> names = new ArrayList<>(List.of(first.text().split("\\.", -1)));
        while (skip("[")) {
            names.add(value());
            expect("]");
            if (next < tokens.size() && tokens.get(next).text().startsWith(".")) {
                names.addAll(List.of(tokens.get(next++).text().substring(1).split("\\.", -1)));
            }
        }
        return new Selector(List.copyOf(names));
    }

    private Token take(String expected) {
        if (next == tokens.size() || tokens.get(next).kind() == Token.Kind.SYMBOL) {
            throw unexpected(expected);
        }
        return tokens.get(next++);
    }

    private boolean skip(String word) {
        boolean isNext = next < tokens.size()
                && tokens.get(next).kind() != Token.Kind.QUOTED
                && tokens.get(next).text().equals(word);
        if (isNext) {
            next++;
        }
        return isNext;
    }

    private void expect(String word) {
        if (!skip(word)) {
            throw unexpected("\"" + word + "\"");
        }
    }

    private ApiException unexpected(String expected) {
        String found =
                next == tokens.size() ? "the end" : "\"" + tokens.get(next).text() + "\"";
        return Token.refused(expected + " is expected instead of " + found);
    }
}
