package io.althing.feature.redis.state.lua;

import static io.althing.feature.redis.state.lua.LuaValues.NIL;

import io.althing.feature.redis.state.lua.LuaSyntax.Clause;
import io.althing.feature.redis.state.lua.LuaSyntax.Expression;
import io.althing.feature.redis.state.lua.LuaSyntax.Field;
import io.althing.feature.redis.state.lua.LuaSyntax.Operator;
import io.althing.feature.redis.state.lua.LuaSyntax.Prototype;
import io.althing.feature.redis.state.lua.LuaSyntax.Statement;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Parses a script by recursive descent (manual, section 8). The error messages match those of
/// Lua's reference implementation.
final class LuaParser {
    private static final int LEVELS_MAX = 100;

    /// The extra nesting levels that a function counts for. Each name is looked up in all enclosing
    /// functions, so only few functions may be nested.
    private static final int LEVELS_OF_FUNCTION = 4;

    private static final List<String> BLOCK_ENDS = List.of("else", "elseif", "end", "until", LuaLexer.END);
    private static final List<Operator> OPERATORS = List.of(Operator.values());

    private final LuaLexer lexer;
    private LuaLexer.Token token;
    private LuaLexer.@Nullable Token ahead;
    private FunctionScope scope = new FunctionScope(null);
    private int previousLine = 1;
    private int levels;

    private LuaParser(String source) {
        lexer = new LuaLexer(source);
        token = lexer.next();
    }

    static Prototype parse(String source) {
        var parser = new LuaParser(source);
        parser.scope.hasVarargs = true;
        List<Statement> body = parser.statements();
        parser.expect(LuaLexer.END);
        return parser.scope.finish(0, body);
    }

    private LuaException error(String problem) {
        return LuaLexer.error(token.line(), problem, token.source());
    }

    private Object advance() {
        if (scope.isTooLarge()) {
            throw error("function has more than " + FunctionScope.LOCALS_MAX + " local variables or "
                    + FunctionScope.UPVALUES_MAX + " upvalues");
        }
        Object value = token.value();
        previousLine = token.line();
        token = ahead != null ? ahead : lexer.next();
        ahead = null;
        return value;
    }

    private boolean is(String kind) {
        return token.kind().equals(kind);
    }

    private boolean accept(String kind) {
        boolean isThere = is(kind);
        if (isThere) {
            advance();
        }
        return isThere;
    }

    private Object expect(String kind) {
        if (!is(kind)) {
            throw error("'" + kind + "' expected");
        }
        return advance();
    }

    private <T> T closed(T inner, String closing, String opening, int line) {
        if (!is(closing) && line != token.line()) {
            throw error("'" + closing + "' expected (to close '" + opening + "' at line " + line + ")");
        }
        expect(closing);
        return inner;
    }

    private String name() {
        return (String) expect(LuaLexer.NAME);
    }

    private void descend() {
        if (++levels > LEVELS_MAX) {
            throw error("chunk has too many syntax levels");
        }
    }

    private List<Statement> statements() {
        descend();
        List<Statement> body = new ArrayList<>();
        for (boolean isLast = false; !isLast && !BLOCK_ENDS.contains(token.kind()); accept(";")) {
            isLast = is("return") || is("break");
            statement(body);
        }
        levels--;
        return body;
    }

    private List<Statement> block(List<String> variables) {
        int size = scope.declare(variables);
        List<Statement> body = statements();
        scope.truncate(size);
        return body;
    }

    private List<Statement> loopBody(List<String> variables, String opening, int line) {
        expect("do");
        scope.loops++;
        List<Statement> body = block(variables);
        scope.loops--;
        return closed(body, "end", opening, line);
    }

    private void statement(List<Statement> body) {
        int line = token.line();
        if (accept("local")) {
            local(body);
        } else if (accept("if")) {
            body.add(conditional(line));
        } else if (accept("while")) {
            body.add(new Statement.While(expression(0), loopBody(List.of(), "while", line)));
        } else if (accept("do")) {
            body.add(new Statement.Block(closed(block(List.of()), "end", "do", line)));
        } else if (accept("for")) {
            body.add(forLoop(line));
        } else if (accept("repeat")) {
            body.add(repeat(line));
        } else if (accept("function")) {
            body.add(namedFunction(line));
        } else if (accept("return")) {
            body.add(new Statement.Return(BLOCK_ENDS.contains(token.kind()) || is(";") ? List.of() : expressions()));
        } else if (accept("break")) {
            if (scope.loops == 0) {
                throw error("no loop to break");
            }
            body.add(new Statement.Break());
        } else {
            body.add(callOrAssignment());
        }
    }

    private void local(List<Statement> body) {
        if (accept("function")) {
            String name = name();
            int slot = scope.declare(List.of(name));
            body.add(new Statement.Declare(slot, 1, List.of()));
            body.add(new Statement.Assign(
                    List.of(new Expression.Local(name, slot)), List.of(function(false, token.line()))));
            return;
        }
        List<String> names = names();
        List<Expression> values = accept("=") ? expressions() : List.of();
        body.add(new Statement.Declare(scope.declare(names), names.size(), values));
    }

    private List<String> names() {
        List<String> names = new ArrayList<>();
        do {
            names.add(name());
        } while (accept(","));
        return names;
    }

    private Statement conditional(int line) {
        List<Clause> clauses = new ArrayList<>();
        do {
            Expression condition = expression(0);
            expect("then");
            clauses.add(new Clause(condition, block(List.of())));
        } while (accept("elseif"));
        if (accept("else")) {
            clauses.add(new Clause(new Expression.Constant(true), block(List.of())));
        }
        return closed(new Statement.If(clauses), "end", "if", line);
    }

    private Statement forLoop(int line) {
        List<String> names = names();
        if (names.size() == 1 && accept("=")) {
            Expression first = expression(0);
            expect(",");
            Expression limit = expression(0);
            Expression step = accept(",") ? expression(0) : new Expression.Constant(1.0);
            return new Statement.NumericFor(scope.size(), first, limit, step, loopBody(names, "for", line), line);
        } else if (!accept("in")) {
            throw error(names.size() == 1 ? "'=' or 'in' expected" : "'in' expected");
        }
        return new Statement.GenericFor(scope.size(), names.size(), expressions(), loopBody(names, "for", line), line);
    }

    /// Parses a `repeat` loop. The local variables of its body are still in scope in its condition.
    private Statement repeat(int line) {
        int size = scope.size();
        scope.loops++;
        var loop = new Statement.Repeat(closed(statements(), "until", "repeat", line), expression(0));
        scope.loops--;
        scope.truncate(size);
        return loop;
    }

    private Statement namedFunction(int line) {
        Expression target = scope.resolve(name(), line);
        boolean isMethod = false;
        while (!isMethod && (is(".") || is(":"))) {
            isMethod = advance().equals(":");
            target = new Expression.Index(target, new Expression.Constant(name()), line);
        }
        return new Statement.Assign(List.of(target), List.of(function(isMethod, line)));
    }

    private Statement callOrAssignment() {
        Expression first = suffixed();
        if (first instanceof Expression.Call call) {
            return new Statement.Invoke(call);
        }
        List<Expression> targets = new ArrayList<>(List.of(assignable(first)));
        while (accept(",")) {
            targets.add(assignable(suffixed()));
        }
        expect("=");
        return new Statement.Assign(targets, expressions());
    }

    private Expression assignable(Expression target) {
        if (target instanceof Expression.Call || target instanceof Expression.Parenthesized) {
            throw error("syntax error");
        }
        return target;
    }

    private Expression function(boolean isMethod, int line) {
        FunctionScope outer = scope;
        scope = new FunctionScope(outer);
        levels += LEVELS_OF_FUNCTION;
        scope.declare(isMethod ? List.of("self") : List.of());
        expect("(");
        for (boolean hasMore = !is(")"); hasMore; hasMore = !scope.hasVarargs && accept(",")) {
            scope.hasVarargs = accept("...");
            if (!scope.hasVarargs && !is(LuaLexer.NAME)) {
                throw error("<name> or '...' expected");
            }
            scope.declare(scope.hasVarargs ? List.of() : List.of(name()));
        }
        expect(")");
        Prototype prototype = closed(scope.finish(scope.size(), statements()), "end", "function", line);
        scope = outer;
        levels -= LEVELS_OF_FUNCTION;
        return new Expression.Closure(prototype);
    }

    private List<Expression> expressions() {
        List<Expression> all = new ArrayList<>();
        do {
            all.add(expression(0));
        } while (accept(","));
        return all;
    }

    /// Parses an expression, and consumes only operators whose precedence is higher than `limit`.
    private Expression expression(int limit) {
        descend();
        Expression left = is("not") || is("-") || is("#")
                ? new Expression.Unary((String) advance(), expression(Operator.UNARY), previousLine)
                : simple();
        for (Operator operator = operator(); operator != null && operator.left > limit; operator = operator()) {
            advance();
            left = new Expression.Binary(operator, left, expression(operator.right), previousLine);
        }
        levels--;
        return left;
    }

    private @Nullable Operator operator() {
        for (Operator each : OPERATORS) {
            if (is(each.symbol)) {
                return each;
            }
        }
        return null;
    }

    private Expression simple() {
        if (is(LuaLexer.NUMBER) || is(LuaLexer.STRING)) {
            return new Expression.Constant(advance());
        } else if (is("true") || is("false")) {
            return new Expression.Constant(advance().equals("true"));
        } else if (accept("nil")) {
            return new Expression.Constant(NIL);
        } else if (is("...") && !scope.hasVarargs) {
            throw error("cannot use '...' outside a vararg function");
        } else if (accept("...")) {
            return new Expression.Varargs();
        } else if (accept("function")) {
            return function(false, token.line());
        }
        return is("{") ? constructor() : suffixed();
    }

    private Expression primary() {
        int line = token.line();
        if (accept("(")) {
            return new Expression.Parenthesized(closed(expression(0), ")", "(", line));
        } else if (!is(LuaLexer.NAME)) {
            throw error("unexpected symbol");
        }
        return scope.resolve(name(), line);
    }

    private Expression suffixed() {
        Expression value = primary();
        while (true) {
            int line = token.line();
            if (accept(".")) {
                value = new Expression.Index(value, new Expression.Constant(name()), line);
            } else if (accept("[")) {
                value = new Expression.Index(value, expression(0), line);
                expect("]");
            } else if (accept(":")) {
                value = new Expression.Call(value, name(), arguments(), line);
            } else if (is("(") || is("{") || is(LuaLexer.STRING)) {
                value = new Expression.Call(value, null, arguments(), line);
            } else {
                return value;
            }
        }
    }

    private List<Expression> arguments() {
        int line = token.line();
        if (is("{") || is(LuaLexer.STRING)) {
            return List.of(simple());
        } else if (!is("(")) {
            throw error("function arguments expected");
        } else if (line != previousLine) {
            throw error("ambiguous syntax (function call x new statement)");
        }
        advance();
        return closed(is(")") ? List.of() : expressions(), ")", "(", line);
    }

    private Expression constructor() {
        int line = token.line();
        expect("{");
        List<Field> fields = new ArrayList<>();
        for (boolean hasMore = true; hasMore && !is("}"); hasMore = accept(",") || accept(";")) {
            fields.add(new Field(fieldKey(), expression(0)));
        }
        return closed(new Expression.Constructor(fields, line), "}", "{", line);
    }

    private @Nullable Expression fieldKey() {
        Expression key;
        if (accept("[")) {
            key = expression(0);
            expect("]");
        } else if (is(LuaLexer.NAME) && lookAhead().equals("=")) {
            key = new Expression.Constant(name());
        } else {
            return null;
        }
        expect("=");
        return key;
    }

    private String lookAhead() {
        ahead = lexer.next();
        return ahead.kind();
    }
}
