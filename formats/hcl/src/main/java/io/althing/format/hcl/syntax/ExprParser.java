package io.althing.format.hcl.syntax;

import io.althing.format.hcl.Location;
import io.althing.format.hcl.value.Decimals;
import io.althing.format.hcl.value.Value;
import io.althing.format.hcl.value.ValueException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Parses expressions by recursive descent.
record ExprParser(SourceCursor in) {
    private static final List<List<String>> PRECEDENCE = List.of(
            List.of("||"),
            List.of("&&"),
            List.of("==", "!="),
            List.of("<=", ">=", "<", ">"),
            List.of("+", "-"),
            List.of("*", "/", "%"));

    Expr expression() {
        return in.nested(in.multiline, () -> {
            Expr condition = binary(0);
            if (!in.take("?")) {
                return condition;
            }
            Expr then = expression();
            in.expect(":");
            return new Expr.Conditional(condition, then, expression(), condition.at());
        });
    }

    /// Parses the label of a block: a name, or a string without interpolation.
    String label() {
        if (in.peek() != '"') {
            return in.name();
        }
        if (new TemplateParser(in, this).quoted() instanceof Expr.Literal literal) {
            return literal.value().asString();
        }
        throw in.error("a label cannot contain ${ or %{");
    }

    private Expr binary(int level) {
        if (level == PRECEDENCE.size()) {
            return unary();
        }
        Expr left = binary(level + 1);
        while (true) {
            Optional<String> operator =
                    PRECEDENCE.get(level).stream().filter(in::take).findFirst();
            if (operator.isEmpty()) {
                return left;
            }
            in.descend();
            left = new Expr.Binary(operator.get(), left, binary(level + 1), left.at());
        }
    }

    private Expr unary() {
        Location at = in.next();
        String operator = in.take("-") ? "-" : in.take("!") ? "!" : "";
        if (operator.isEmpty()) {
            return postfix(primary());
        }
        in.descend();
        return new Expr.Unary(operator, unary(), at);
    }

    private Expr postfix(Expr start) {
        Expr target = start;
        Location at = start.at();
        while (atDot() || in.peek() == '[') {
            in.descend();
            if (in.take("[")) {
                Optional<Expr> key = in.nested(true, () -> {
                    Optional<Expr> read = in.take("*") ? Optional.empty() : Optional.of(expression());
                    in.expect("]");
                    return read;
                });
                target = key.isPresent()
                        ? new Expr.Index(target, key.get(), at)
                        : new Expr.Splat(target, postfix(new Expr.Variable(Expr.Splat.ELEMENT, at)), at);
            } else if (in.take(".*")) {
                Expr each = new Expr.Variable(Expr.Splat.ELEMENT, at);
                while (atDot()) {
                    in.descend();
                    each = member(each);
                }
                target = new Expr.Splat(target, each, at);
            } else {
                target = member(target);
            }
        }
        return target;
    }

    private boolean atDot() {
        return in.peek() == '.' && !in.startsWith("...");
    }

    private Expr member(Expr target) {
        in.expect(".");
        if (!isDigit(in.peek())) {
            return new Expr.Member(target, in.name(), target.at());
        }
        int start = in.offset;
        digits();
        return new Expr.Index(target, new Expr.Literal(numberFrom(start), in.here()), target.at());
    }

    private Expr primary() {
        Location at = in.next();
        if (in.peek() == '"') {
            return new TemplateParser(in, this).quoted();
        } else if (in.startsWith("<<")) {
            return new TemplateParser(in, this).heredoc();
        } else if (isDigit(in.peek())) {
            return new Expr.Literal(number(), at);
        } else if (in.take("(")) {
            return in.nested(true, () -> {
                Expr inner = expression();
                in.expect(")");
                return new Expr.Group(inner, at);
            });
        } else if (in.take("[")) {
            return in.nested(true, () -> in.takeWord("for") ? loop(at, false) : tuple(at));
        } else if (in.take("{")) {
            return in.nested(true, () -> in.takeWord("for") ? loop(at, true) : object(at));
        } else if (!in.atName()) {
            throw in.expected("an expression");
        }
        var name = new StringBuilder(in.name());
        while (in.startsWith("::") && in.take("::")) {
            name.append("::").append(in.name());
        }
        if (in.take("(")) {
            return in.nested(true, () -> call(name.toString(), at));
        }
        return switch (name.toString()) {
            case "true" -> new Expr.Literal(Value.TRUE, at);
            case "false" -> new Expr.Literal(Value.FALSE, at);
            case "null" -> new Expr.Literal(Value.NULL, at);
            default -> new Expr.Variable(name.toString(), at);
        };
    }

    private Value number() {
        int start = in.offset;
        digits();
        if (in.charAt(0) == '.' && isDigit(in.charAt(1))) {
            in.offset++;
            digits();
        }
        int sign = in.charAt(1) == '+' || in.charAt(1) == '-' ? 1 : 0;
        if ((in.charAt(0) == 'e' || in.charAt(0) == 'E') && isDigit(in.charAt(1 + sign))) {
            in.offset += 1 + sign;
            digits();
        }
        return numberFrom(start);
    }

    private Value numberFrom(int start) {
        try {
            return Value.of(Decimals.parse(in.text.substring(start, in.offset)));
        } catch (ValueException e) {
            throw in.error("expected a number between 1e-1000 and 1e1000");
        }
    }

    private void digits() {
        while (isDigit(in.charAt(0))) {
            in.offset++;
        }
    }

    private static boolean isDigit(char c) {
        return c >= '0' && c <= '9';
    }

    private Expr call(String name, Location at) {
        List<Expr> arguments = new ArrayList<>();
        boolean expand = false;
        while (in.peek() != ')') {
            arguments.add(expression());
            expand = in.take("...");
            if (expand || !in.take(",")) {
                break;
            }
        }
        in.expect(")");
        return new Expr.Call(name, List.copyOf(arguments), expand, at);
    }

    private Expr tuple(Location at) {
        List<Expr> elements = new ArrayList<>();
        while (!in.take("]")) {
            elements.add(expression());
            if (!in.take(",") && in.peek() != ']') {
                throw in.expected("',' or ']'");
            }
        }
        return new Expr.TupleOf(List.copyOf(elements), at);
    }

    private Expr object(Location at) {
        in.multiline = false;
        List<Expr.Item> items = new ArrayList<>();
        for (in.skipLines(); !in.take("}"); in.skipLines()) {
            items.add(item());
            if (!in.take(",") && in.peek() != '\n' && in.peek() != '}') {
                throw in.expected("',', '}' or the end of the line");
            }
        }
        return new Expr.ObjectOf(List.copyOf(items), at);
    }

    private Expr.Item item() {
        boolean word = in.atName();
        Expr key = expression();
        if (key instanceof Expr.Variable variable) {
            key = new Expr.Literal(Value.of(variable.name()), key.at());
        } else if (word && key instanceof Expr.Literal keyword) {
            key = new Expr.Literal(Value.of(keyword.value().toString()), key.at());
        }
        if (!in.take("=") && !in.take(":")) {
            throw in.expected("'=' or ':'");
        }
        return new Expr.Item(key, expression());
    }

    private Expr loop(Location at, boolean object) {
        Expr.For head = loopHead(at);
        in.expect(":");
        Expr key = object ? expression() : null;
        if (object) {
            in.expect("=>");
        }
        Expr value = expression();
        boolean group = object && in.take("...");
        Expr condition = in.takeWord("if") ? expression() : null;
        in.expect(object ? "}" : "]");
        return new Expr.For(head.keyName(), head.valueName(), head.source(), key, value, condition, group, at);
    }

    /// Parses the head of a loop, `key, value in source`. Only the names and the source of the
    /// result are meaningful; the caller fills in the rest.
    Expr.For loopHead(Location at) {
        String first = in.name();
        String second = in.take(",") ? in.name() : null;
        if (!in.takeWord("in")) {
            throw in.expected("'in'");
        }
        Expr source = expression();
        return new Expr.For(
                second == null ? null : first, second == null ? first : second, source, null, source, null, false, at);
    }
}
