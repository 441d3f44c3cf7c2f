package io.althing.feature.kubernetes.cel;

import io.althing.feature.kubernetes.cel.CelExpression.Call;
import io.althing.feature.kubernetes.cel.CelExpression.Element;
import io.althing.feature.kubernetes.cel.CelExpression.Literal;
import io.althing.store.data.Limit;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/// Parses the [grammar of
/// CEL](https://github.com/google/cel-spec/blob/master/doc/langdef.md#syntax), with optional fields
/// and without messages.
final class CelParser {
    @Limit(of = "nesting of a CEL expression", per = Limit.Per.REQUEST)
    static final int DEPTH_MAX = 100;

    /// The binary operators by precedence, from the lowest to the highest.
    private static final List<List<String>> LEVELS = List.of(
            List.of("||"),
            List.of("&&"),
            List.of("<=", ">=", "==", "!=", "<", ">", "in"),
            List.of("+", "-"),
            List.of("*", "/", "%"));

    private final CelTokens tokens;
    private int depth;

    private CelParser(String text) {
        tokens = new CelTokens(text);
    }

    static CelExpression parse(String text) {
        var parser = new CelParser(text);
        CelExpression all = parser.parseExpression();
        if (!parser.tokens.isAtEnd()) {
            throw parser.tokens.error("expected an operator or the end");
        }
        return all;
    }

    private CelExpression parseNested(Supplier<CelExpression> part) {
        if (++depth > DEPTH_MAX) {
            throw tokens.error("the expression is nested more than " + DEPTH_MAX + " times");
        }
        CelExpression result = part.get();
        depth--;
        return result;
    }

    private CelExpression parseExpression() {
        CelExpression condition = parseNested(() -> parseBinary(0));
        if (!tokens.accept("?")) {
            return condition;
        }
        CelExpression then = parseNested(() -> parseBinary(0));
        tokens.expect(":");
        return new Call("_?_:_", List.of(condition, then, parseNested(this::parseExpression)));
    }

    private CelExpression parseBinary(int level) {
        if (level == LEVELS.size()) {
            return parseUnary();
        }
        CelExpression left = parseBinary(level + 1);
        for (String operator = acceptOperator(level); !operator.isEmpty(); operator = acceptOperator(level)) {
            left = new Call("_" + operator + "_", List.of(left, parseBinary(level + 1)));
        }
        return left;
    }

    private String acceptOperator(int level) {
        for (String each : LEVELS.get(level)) {
            if (tokens.accept(each)) {
                return each;
            }
        }
        return "";
    }

    private CelExpression parseUnary() {
        Object literal = tokens.literal();
        if (literal != null) {
            return parseMembers(new Literal(literal));
        } else if (tokens.accept("!")) {
            return new Call("!_", List.of(parseNested(this::parseUnary)));
        } else if (tokens.accept("-")) {
            return new Call("-_", List.of(parseNested(this::parseUnary)));
        }
        return parseMembers(parsePrimary());
    }

    private CelExpression parseMembers(CelExpression first) {
        CelExpression operand = first;
        while (true) {
            if (tokens.accept(".")) {
                boolean isOptional = tokens.accept("?");
                String name = tokens.name();
                operand = !isOptional && tokens.accept("(")
                        ? parseCall("." + name, List.of(operand))
                        : new CelExpression.Select(operand, name, isOptional);
            } else if (tokens.accept("[")) {
                boolean isOptional = tokens.accept("?");
                operand = new CelExpression.Index(operand, parseExpression(), isOptional);
                tokens.expect("]");
            } else {
                return operand;
            }
        }
    }

    private CelExpression parsePrimary() {
        if (tokens.accept("(")) {
            CelExpression inner = parseExpression();
            tokens.expect(")");
            return inner;
        } else if (tokens.accept("[")) {
            return parseAggregate("]");
        } else if (tokens.accept("{")) {
            return parseAggregate("}");
        }
        String name = tokens.name();
        return switch (name) {
            case "true", "false" -> new Literal(name.equals("true"));
            case "null" -> new Literal(CelValues.Null.NULL);
            default -> tokens.accept("(") ? parseCall(name, List.of()) : new CelExpression.Name(name);
        };
    }

    private Call parseCall(String function, List<CelExpression> receiver) {
        List<CelExpression> arguments = new ArrayList<>(receiver);
        if (!tokens.accept(")")) {
            do {
                arguments.add(parseExpression());
            } while (tokens.accept(","));
            tokens.expect(")");
        }
        return new Call(function, arguments);
    }

    private CelExpression parseAggregate(String end) {
        boolean isMap = end.equals("}");
        List<Element> elements = new ArrayList<>();
        while (!tokens.accept(end)) {
            boolean isOptional = tokens.accept("?");
            CelExpression first = parseExpression();
            if (isMap) {
                tokens.expect(":");
            }
            elements.add(new Element(first, isMap ? parseExpression() : first, isOptional));
            if (!tokens.accept(",")) {
                tokens.expect(end);
                break;
            }
        }
        return new CelExpression.Aggregate(elements, isMap);
    }
}
