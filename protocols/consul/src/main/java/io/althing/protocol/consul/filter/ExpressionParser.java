package io.althing.protocol.consul.filter;

import com.google.gson.JsonElement;
import io.althing.protocol.consul.http.ApiException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.regex.Pattern;

/// Reads a filter expression. `not` binds closer than `and`, and `and` closer than `or`.
final class ExpressionParser {
    private static final int LENGTH_MAX = 8_192;

    /// Parentheses and `not` within each other.
    private static final int DEPTH_MAX = 100;

    private final List<Token> tokens;
    private int next;
    private int depth;

    ExpressionParser(String text) {
        if (text.length() > LENGTH_MAX) {
            throw Token.refused("it has more than " + LENGTH_MAX + " characters");
        }
        tokens = Token.split(text);
    }

    /// @throws ApiException if the expression is not valid
    Expression parse() {
        Expression expression = either();
        if (next < tokens.size()) {
            throw unexpected("\"and\", \"or\" or the end");
        }
        return expression;
    }

    private Expression either() {
        Expression first = both();
        while (skip("or")) {
            Expression one = first;
            Expression other = both();
            first = object -> one.test(object) || other.test(object);
        }
        return first;
    }

    private Expression both() {
        Expression first = single();
        while (skip("and")) {
            Expression one = first;
            Expression other = single();
            first = object -> one.test(object) && other.test(object);
        }
        return first;
    }

    private Expression single() {
        if (++depth > DEPTH_MAX) {
            throw Token.refused("it is nested more than " + DEPTH_MAX + " times");
        }
        Expression expression;
        if (skip("not")) {
            Expression negated = single();
            expression = object -> !negated.test(object);
        } else if (skip("(")) {
            expression = either();
            expect(")");
        } else {
            expression = comparison();
        }
        depth--;
        return expression;
    }

    private Expression comparison() {
        Token first = take("a field or a value");
        if (skip("in")) {
            return test(selector(take("a field")), first.text(), FilterOperator::contains);
        }
        if (skip("not")) {
            if (skip("in")) {
                return not(test(selector(take("a field")), first.text(), FilterOperator::contains));
            }
            Selector selector = selector(first);
            return not(skip("contains") ? test(selector, value(), FilterOperator::contains) : matches(selector));
        }
        Selector selector = selector(first);
        if (skip("is")) {
            boolean isNegated = skip("not");
            expect("empty");
            return isNegated
                    ? object -> !FilterOperator.isEmpty(selector.of(object))
                    : object -> FilterOperator.isEmpty(selector.of(object));
        }
        if (skip("==")) {
            return test(selector, value(), FilterOperator::equal);
        }
        if (skip("!=")) {
            return not(test(selector, value(), FilterOperator::equal));
        }
        return skip("contains") ? test(selector, value(), FilterOperator::contains) : matches(selector);
    }

    private Expression matches(Selector selector) {
        expect("matches");
        Pattern pattern = FilterOperator.pattern(value());
        return object -> FilterOperator.matches(selector.of(object), pattern);
    }

    private static Expression test(Selector selector, String value, BiPredicate<JsonElement, String> comparison) {
        return object -> comparison.test(selector.of(object), value);
    }

    private static Expression not(Expression negated) {
        return object -> !negated.test(object);
    }

    private String value() {
        return take("a value").text();
    }

    /// A field, and those within it: `.name` or `["name"]`.
    private Selector selector(Token first) {
        if (first.kind() != Token.Kind.WORD) {
            throw Token.refused("\"" + first.text() + "\" is no field");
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
