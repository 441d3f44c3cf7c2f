package io.althing.feature.redis.state.lua;

import static io.althing.feature.redis.state.lua.LuaValues.NIL;
import static io.althing.feature.redis.state.lua.LuaValues.NONE;

import io.althing.feature.redis.state.lua.LuaSyntax.Clause;
import io.althing.feature.redis.state.lua.LuaSyntax.Expression;
import io.althing.feature.redis.state.lua.LuaSyntax.Field;
import io.althing.feature.redis.state.lua.LuaSyntax.Operator;
import io.althing.feature.redis.state.lua.LuaSyntax.Prototype;
import io.althing.feature.redis.state.lua.LuaSyntax.Statement;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Executes one call of a Lua function by walking its syntax tree (manual, sections 2.4 and 2.5).
final class LuaInterpreter {
    private static final int VARIABLE_BYTES = 32;

    /// The result of a block that ended with `break`. Its element is a marker that no `return` can
    /// produce.
    private static final Object[] BREAK = {new Statement.Break()};

    /// A variable, which closures share with the function that has declared it.
    private static final class Variable {
        Object value;

        Variable(Object value) {
            this.value = value;
        }
    }

    private final ScriptRun run;
    private final Variable[] upvalues;
    private final Variable[] locals;
    private final Object[] varargs;

    private LuaInterpreter(ScriptRun run, Prototype function, Variable[] upvalues, Object[] arguments) {
        run.step(function.slots() / 8 + arguments.length / 8);
        this.run = run;
        this.upvalues = upvalues;
        locals = new Variable[function.slots()];
        varargs = arguments.length > function.parameters()
                ? Arrays.copyOfRange(arguments, function.parameters(), arguments.length)
                : NONE;
        declare(0, function.parameters(), arguments);
    }

    /// Runs the main function of a script, and returns its results.
    static Object[] execute(ScriptRun run, Prototype main) {
        return invoke(run, main, new Variable[0], NONE);
    }

    private static Object[] invoke(ScriptRun run, Prototype function, Variable[] upvalues, Object[] arguments) {
        Object[] results = new LuaInterpreter(run, function, upvalues, arguments).block(function.body());
        return results == null ? NONE : results;
    }

    private void declare(int slot, int count, Object[] values) {
        run.step(count / 4);
        for (int i = 0; i < count; i++) {
            locals[slot + i] = new Variable(valueAt(values, i));
        }
    }

    private static Object valueAt(Object[] values, int index) {
        return index < values.length ? values[index] : NIL;
    }

    /// Executes a block. Returns the values of a `return`, or [#BREAK] after a `break`, or null if
    /// the block ran to its end.
    private Object @Nullable [] block(List<Statement> body) {
        run.enter();
        Object[] exit = null;
        for (int i = 0; exit == null && i < body.size(); i++) {
            run.step(1);
            exit = statement(body.get(i));
        }
        run.depth--;
        return exit;
    }

    private Object @Nullable [] statement(Statement statement) {
        return switch (statement) {
            case Statement.Declare declare -> {
                declare(declare.slot(), declare.count(), values(declare.values()));
                yield null;
            }
            case Statement.Assign assign -> {
                assign(assign);
                yield null;
            }
            case Statement.Invoke invoke -> {
                call(invoke.call());
                yield null;
            }
            case Statement.If conditional -> conditional(conditional);
            case Statement.Return result -> values(result.values());
            case Statement.Block block -> block(block.body());
            case Statement.While loop -> afterLoop(whileLoop(loop));
            case Statement.Repeat loop -> afterLoop(repeatLoop(loop));
            case Statement.NumericFor loop -> afterLoop(numericFor(loop));
            case Statement.GenericFor loop -> afterLoop(genericFor(loop));
            case Statement.Break _ -> BREAK;
        };
    }

    private static Object @Nullable [] afterLoop(Object @Nullable [] exit) {
        return exit != null && LuaValues.first(exit) instanceof Statement.Break ? null : exit;
    }

    private Object @Nullable [] conditional(Statement.If conditional) {
        for (Clause clause : conditional.clauses()) {
            if (LuaValues.isTrue(value(clause.condition()))) {
                return block(clause.body());
            }
        }
        return null;
    }

    private Object @Nullable [] whileLoop(Statement.While loop) {
        Object[] exit = null;
        while (exit == null && LuaValues.isTrue(value(loop.condition()))) {
            exit = block(loop.body());
        }
        return exit;
    }

    private Object @Nullable [] repeatLoop(Statement.Repeat loop) {
        Object[] exit;
        do {
            exit = block(loop.body());
        } while (exit == null && !LuaValues.isTrue(value(loop.condition())));
        return exit;
    }

    private Object @Nullable [] numericFor(Statement.NumericFor loop) {
        double first = loopNumber(loop.first(), "initial value", loop.line());
        double limit = loopNumber(loop.limit(), "limit", loop.line());
        double step = loopNumber(loop.step(), "step", loop.line());
        Object[] exit = null;
        for (double i = first; exit == null && (step > 0 ? i <= limit : i >= limit); i += step) {
            locals[loop.slot()] = new Variable(i);
            exit = block(loop.body());
        }
        return exit;
    }

    private double loopNumber(Expression expression, String role, int line) {
        Double number = LuaValues.toNumber(run, value(expression));
        run.line = line;
        if (number == null) {
            throw run.error("'for' " + role + " must be a number");
        }
        return number;
    }

    private Object @Nullable [] genericFor(Statement.GenericFor loop) {
        Object[] iterator = values(loop.values());
        Object control = valueAt(iterator, 2);
        Object[] exit = null;
        while (exit == null) {
            run.line = loop.line();
            Object[] next = LuaOperators.call(run, valueAt(iterator, 0), null, valueAt(iterator, 1), control);
            control = LuaValues.first(next);
            if (LuaValues.isNil(control)) {
                break;
            }
            declare(loop.slot(), loop.count(), next);
            exit = block(loop.body());
        }
        return exit;
    }

    /// Executes an assignment. Evaluates all tables, keys and values before it assigns the first
    /// target.
    private void assign(Statement.Assign assign) {
        List<Expression> targets = assign.targets();
        run.step(targets.size());
        var places = new Object[2 * targets.size()];
        for (int i = 0; i < targets.size(); i++) {
            if (targets.get(i) instanceof Expression.Index index) {
                places[2 * i] = value(index.table());
                places[2 * i + 1] = value(index.key());
            }
        }
        Object[] values = values(assign.values());
        for (int i = targets.size() - 1; i >= 0; i--) {
            store(targets.get(i), places[2 * i], places[2 * i + 1], valueAt(values, i));
        }
    }

    private void store(Expression target, Object table, Object key, Object value) {
        switch (target) {
            case Expression.Local local -> locals[local.slot()].value = value;
            case Expression.Upvalue upvalue -> upvalues[upvalue.index()].value = value;
            case Expression.Index index -> {
                run.line = index.line();
                LuaOperators.assign(run, table, key, value, index.table());
            }
            default -> {
                run.line = ((Expression.Global) target).line();
                throw run.error("Attempt to modify a readonly table");
            }
        }
    }

    /// Evaluates a list of expressions. Each yields one value, except that a call or `...` in the
    /// last position yields all its values.
    private Object[] values(List<Expression> expressions) {
        int last = expressions.size() - 1;
        var values = new Object[last + 1];
        for (int i = 0; i <= last; i++) {
            Expression each = expressions.get(i);
            if (i == last && isMultiple(each)) {
                Object[] rest = each instanceof Expression.Call call ? call(call) : varargs;
                // Charge long arrays as memory, because a recursion can keep many of them alive.
                run.allocate(rest.length > 16 ? 16L * rest.length : 0);
                values = Arrays.copyOf(values, last + rest.length);
                System.arraycopy(rest, 0, values, last, rest.length);
            } else {
                values[i] = value(each);
            }
        }
        return values;
    }

    private static boolean isMultiple(Expression expression) {
        return expression instanceof Expression.Call || expression instanceof Expression.Varargs;
    }

    private Object value(Expression expression) {
        run.enter();
        return run.leave(
                switch (expression) {
                    case Expression.Local local -> locals[local.slot()].value;
                    case Expression.Constant constant -> constant.value();
                    case Expression.Index index -> index(index);
                    case Expression.Binary binary -> binary(binary);
                    case Expression.Call call -> LuaValues.first(call(call));
                    case Expression.Global global -> LuaGlobals.get(run, global);
                    case Expression.Upvalue upvalue -> upvalues[upvalue.index()].value;
                    case Expression.Unary unary -> unary(unary);
                    case Expression.Parenthesized parenthesized -> value(parenthesized.inner());
                    case Expression.Constructor constructor -> table(constructor);
                    case Expression.Closure closure -> closure(closure.prototype());
                    case Expression.Varargs _ -> LuaValues.first(varargs);
                });
    }

    private Object index(Expression.Index index) {
        Object table = value(index.table());
        Object key = value(index.key());
        run.line = index.line();
        return LuaOperators.index(run, table, key, index.table());
    }

    private Object unary(Expression.Unary unary) {
        Object operand = value(unary.operand());
        run.line = unary.line();
        return LuaOperators.unary(run, unary, operand);
    }

    private Object binary(Expression.Binary binary) {
        Object left = value(binary.left());
        if (binary.operator() == (LuaValues.isTrue(left) ? Operator.OR : Operator.AND)) {
            return left;
        }
        Object right = value(binary.right());
        run.line = binary.line();
        return LuaOperators.binary(run, binary, left, right);
    }

    private Object[] call(Expression.Call call) {
        run.enter();
        Object target = value(call.function());
        String method = call.method();
        run.line = call.line();
        Object function = method == null ? target : LuaOperators.index(run, target, method, call.function());
        Object[] arguments = values(call.arguments());
        run.line = call.line();
        return run.leave(
                method == null
                        ? LuaOperators.call(run, function, call.function(), arguments)
                        : LuaOperators.call(
                                run,
                                function,
                                new Expression.Constant(method),
                                LuaOperators.prepend(target, arguments)));
    }

    private LuaTable table(Expression.Constructor constructor) {
        LuaTable table = run.newTable();
        List<Object> positional = new ArrayList<>();
        List<Object> keyed = new ArrayList<>();
        for (int i = 0; i < constructor.fields().size(); i++) {
            Field field = constructor.fields().get(i);
            if (field.key() != null) {
                keyed.add(value(field.key()));
                keyed.add(value(field.value()));
            } else if (i == constructor.fields().size() - 1) {
                positional.addAll(Arrays.asList(values(List.of(field.value()))));
            } else {
                positional.add(value(field.value()));
            }
        }
        run.line = constructor.line();
        table.appendAll(run, positional);
        for (int i = 0; i < keyed.size(); i += 2) {
            // In a constructor such as `{"a", [1] = "b"}`, the positional value wins over the explicit key.
            if (!(keyed.get(i) instanceof Double key && key >= 1 && key <= positional.size() && key % 1 == 0)) {
                table.set(run, keyed.get(i), keyed.get(i + 1));
            }
        }
        return table;
    }

    private LuaFunction closure(Prototype function) {
        run.allocate(VARIABLE_BYTES * (2L + function.captures().size()));
        var captured = new Variable[function.captures().size()];
        for (int i = 0; i < captured.length; i++) {
            int source = function.captures().get(i);
            captured[i] = source >= 0 ? locals[source] : upvalues[~source];
        }
        return new LuaFunction(run.newId(), (caller, arguments) -> invoke(caller, function, captured, arguments));
    }
}
