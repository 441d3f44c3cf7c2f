package io.althing.feature.redis.state.lua;

import static io.althing.feature.redis.state.lua.LuaValues.NIL;

import io.althing.feature.redis.state.lua.LuaSyntax.Expression;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// Implements Lua's operators, including their metamethods (manual, sections 2.5 and 2.8). The
/// `source` expressions are passed so that an error can name the variable involved.
final class LuaOperators {
    private static final int CHAIN_MAX = 100;

    private LuaOperators() {}

    static Object metamethod(ScriptRun run, Object value, String event) {
        LuaTable metatable = value instanceof LuaTable table ? table.metatable() : null;
        return metatable == null ? NIL : metatable.get(run, event);
    }

    static Object[] call(ScriptRun run, Object function, @Nullable Expression source, Object... arguments) {
        if (function instanceof LuaFunction callable) {
            return callable.call(run, arguments);
        } else if (metamethod(run, function, "__call") instanceof LuaFunction handler) {
            return handler.call(run, prepend(function, arguments));
        }
        throw typeError(run, "call", function, source);
    }

    static Object[] prepend(Object first, Object[] rest) {
        var all = new Object[rest.length + 1];
        all[0] = first;
        System.arraycopy(rest, 0, all, 1, rest.length);
        return all;
    }

    static Object index(ScriptRun run, Object start, Object key, @Nullable Expression source) {
        Object target = start instanceof String ? StringLibrary.TABLE : start;
        for (int chain = 0; chain < CHAIN_MAX; chain++, run.step(1)) {
            if (!(target instanceof LuaTable table)) {
                throw typeError(run, "index", target, chain == 0 ? source : null);
            }
            Object value = table.get(run, key);
            target = LuaValues.isNil(value) ? metamethod(run, table, "__index") : NIL;
            if (LuaValues.isNil(target)) {
                return value;
            } else if (target instanceof LuaFunction handler) {
                return LuaValues.first(handler.call(run, table, key));
            }
        }
        throw run.error("loop in gettable");
    }

    static void assign(ScriptRun run, Object start, Object key, Object value, Expression source) {
        Object target = start;
        for (int chain = 0; chain < CHAIN_MAX; chain++, run.step(1)) {
            if (!(target instanceof LuaTable table)) {
                throw typeError(run, "index", target, chain == 0 ? source : null);
            }
            target = metamethod(run, table, "__newindex");
            if (LuaValues.isNil(target) || !LuaValues.isNil(table.get(run, key))) {
                table.set(run, key, value);
                return;
            } else if (target instanceof LuaFunction handler) {
                handler.call(run, table, key, value);
                return;
            }
        }
        throw run.error("loop in settable");
    }

    static Object unary(ScriptRun run, Expression.Unary source, Object value) {
        if (source.symbol().equals("not")) {
            return !LuaValues.isTrue(value);
        } else if (source.symbol().equals("#")) {
            return switch (value) {
                case String text -> (double) text.length();
                case LuaTable table -> (double) table.length();
                default -> throw typeError(run, "get length of", value, source.operand());
            };
        }
        Double number = LuaValues.toNumber(run, value);
        Object result = number != null ? (Object) (-number) : callMetamethod(run, "__unm", value, value);
        if (result == null) {
            throw typeError(run, "perform arithmetic on", value, source.operand());
        }
        return result;
    }

    /// Applies a binary operator. For `and` and `or`, the caller has already handled
    /// short-circuiting, so the result is the right value.
    static Object binary(ScriptRun run, Expression.Binary source, Object left, Object right) {
        return switch (source.operator()) {
            case AND, OR -> right;
            case EQ -> areEqual(run, left, right);
            case NE -> !areEqual(run, left, right);
            case LT -> isLess(run, left, right, false);
            case LE -> isLess(run, left, right, true);
            case GT -> isLess(run, right, left, false);
            case GE -> isLess(run, right, left, true);
            case CONCAT -> concatenate(run, source, left, right);
            case ADD, SUB, MUL, DIV, MOD, POW -> arithmetic(run, source, left, right);
        };
    }

    private static Object arithmetic(ScriptRun run, Expression.Binary source, Object left, Object right) {
        Double a = LuaValues.toNumber(run, left);
        Double b = LuaValues.toNumber(run, right);
        if (a != null && b != null) {
            return switch (source.operator()) {
                case ADD -> a + b;
                case SUB -> a - b;
                case MUL -> a * b;
                case DIV -> a / b;
                case MOD -> a - Math.floor(a / b) * b;
                default -> StrictMath.pow(a, b);
            };
        }
        Object result = callMetamethod(run, "__" + source.operator().name().toLowerCase(Locale.ROOT), left, right);
        if (result == null) {
            throw typeError(
                    run, "perform arithmetic on", a == null ? left : right, a == null ? source.left() : source.right());
        }
        return result;
    }

    private static Object concatenate(ScriptRun run, Expression.Binary source, Object left, Object right) {
        String a = LuaValues.toText(run, left);
        String b = LuaValues.toText(run, right);
        if (a != null && b != null) {
            run.allocate(ScriptRun.STRING_BYTES + a.length() + b.length());
            return a.concat(b);
        }
        Object result = callMetamethod(run, "__concat", left, right);
        if (result == null) {
            throw typeError(run, "concatenate", a == null ? left : right, a == null ? source.left() : source.right());
        }
        return result;
    }

    /// Calls the metamethod of the left operand, or else of the right operand. Returns its result,
    /// or null if neither operand has the metamethod.
    private static @Nullable Object callMetamethod(ScriptRun run, String event, Object left, Object right) {
        Object handler = metamethod(run, left, event);
        handler = LuaValues.isNil(handler) ? metamethod(run, right, event) : handler;
        return LuaValues.isNil(handler) ? null : LuaValues.first(call(run, handler, null, left, right));
    }

    /// Calls a comparison metamethod, and returns its result. Returns null unless both operands
    /// have the same metamethod.
    private static @Nullable Boolean callComparison(ScriptRun run, String event, Object left, Object right) {
        Object handler = metamethod(run, left, event);
        return LuaValues.isNil(handler) || !handler.equals(metamethod(run, right, event))
                ? null
                : LuaValues.isTrue(LuaValues.first(call(run, handler, null, left, right)));
    }

    private static boolean areEqual(ScriptRun run, Object left, Object right) {
        return LuaValues.areRawEqual(run, left, right) || Boolean.TRUE.equals(callComparison(run, "__eq", left, right));
    }

    static boolean isLess(ScriptRun run, Object left, Object right, boolean orEqual) {
        if (left instanceof Double a && right instanceof Double b) {
            return orEqual ? a <= b : a < b;
        } else if (left instanceof String a && right instanceof String b) {
            run.scan(Math.min(a.length(), b.length()));
            return a.compareTo(b) < (orEqual ? 1 : 0);
        }
        Boolean result = callComparison(run, orEqual ? "__le" : "__lt", left, right);
        Boolean opposite = result == null && orEqual ? callComparison(run, "__lt", right, left) : null;
        if (result != null) {
            return result;
        } else if (opposite != null) {
            return !opposite;
        }
        String a = LuaValues.typeOf(left);
        String b = LuaValues.typeOf(right);
        throw run.error("attempt to compare " + (a.equals(b) ? "two " + a + " values" : a + " with " + b));
    }

    private static LuaException.Catchable typeError(
            ScriptRun run, String action, Object value, @Nullable Expression source) {
        String type = "a " + LuaValues.typeOf(value) + " value";
        String variable = switch (source) {
            case Expression.Local local -> "local '" + local.name() + "'";
            case Expression.Upvalue upvalue -> "upvalue '" + upvalue.name() + "'";
            case Expression.Global global -> "global '" + global.name() + "'";
            case Expression.Index index ->
                "field '" + (index.key() instanceof Expression.Constant(String name) ? name : "?") + "'";
            case Expression.Constant(String name) when action.equals("call") -> "method '" + name + "'";
            case null, default -> "";
        };
        return run.error("attempt to " + action + " " + (variable.isEmpty() ? type : variable + " (" + type + ")"));
    }
}
