package io.althing.feature.redis.state.lua;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// The syntax tree of a script (manual, section 8), with its variables resolved. Each local
/// variable has a slot in the frame of its function.
interface LuaSyntax {
    /// A compiled function, from which closures are created.
    ///
    /// @param parameters the number of parameters, which occupy the first slots
    /// @param captures the source of each upvalue in the enclosing function: a slot, or the bitwise
    ///     complement of the index of an upvalue
    record Prototype(int parameters, int slots, List<Integer> captures, List<Statement> body) {}

    /// A field of a table constructor.
    ///
    /// @param key the key; null for a positional field
    record Field(@Nullable Expression key, Expression value) {}

    record Clause(Expression condition, List<Statement> body) {}

    /// A binary operator, with its precedence towards the left and the right operand (manual,
    /// section 2.5.6).
    enum Operator {
        OR("or", 1, 1),
        AND("and", 2, 2),
        LT("<", 3, 3),
        GT(">", 3, 3),
        LE("<=", 3, 3),
        GE(">=", 3, 3),
        NE("~=", 3, 3),
        EQ("==", 3, 3),
        CONCAT("..", 5, 4),
        ADD("+", 6, 6),
        SUB("-", 6, 6),
        MUL("*", 7, 7),
        DIV("/", 7, 7),
        MOD("%", 7, 7),
        POW("^", 10, 9);

        static final int UNARY = 8;

        final String symbol;
        final int left;
        final int right;

        Operator(String symbol, int left, int right) {
            this.symbol = symbol;
            this.left = left;
            this.right = right;
        }
    }

    sealed interface Expression {
        record Constant(Object value) implements Expression {}

        record Local(String name, int slot) implements Expression {}

        record Upvalue(String name, int index) implements Expression {}

        record Global(String name, int line) implements Expression {}

        record Index(Expression table, Expression key, int line) implements Expression {}

        /// A function call.
        ///
        /// @param method the method name in a call of the form `object:method()`; otherwise null
        record Call(Expression function, @Nullable String method, List<Expression> arguments, int line)
                implements Expression {}

        record Varargs() implements Expression {}

        /// An expression in parentheses, which truncates multiple results to the first.
        record Parenthesized(Expression inner) implements Expression {}

        record Closure(Prototype prototype) implements Expression {}

        record Constructor(List<Field> fields, int line) implements Expression {}

        record Unary(String symbol, Expression operand, int line) implements Expression {}

        record Binary(Operator operator, Expression left, Expression right, int line) implements Expression {}
    }

    sealed interface Statement {
        /// Creates variables in consecutive slots.
        record Declare(int slot, int count, List<Expression> values) implements Statement {}

        record Assign(List<Expression> targets, List<Expression> values) implements Statement {}

        record Invoke(Expression.Call call) implements Statement {}

        record Block(List<Statement> body) implements Statement {}

        record If(List<Clause> clauses) implements Statement {}

        record While(Expression condition, List<Statement> body) implements Statement {}

        record Repeat(List<Statement> body, Expression condition) implements Statement {}

        record NumericFor(int slot, Expression first, Expression limit, Expression step, List<Statement> body, int line)
                implements Statement {}

        record GenericFor(int slot, int count, List<Expression> values, List<Statement> body, int line)
                implements Statement {}

        record Return(List<Expression> values) implements Statement {}

        record Break() implements Statement {}
    }
}
