package io.althing.feature.redis.state.lua;

import static io.althing.feature.redis.state.lua.LuaValues.NIL;
import static io.althing.feature.redis.state.lua.LuaValues.NONE;

import io.althing.feature.redis.state.lua.LuaSyntax.Expression;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.UnaryOperator;

/// The global variables: the basic functions (manual, section 5.1), the libraries, `KEYS` and `ARGV`.
final class LuaGlobals {
    /// The maximum number of results of `unpack` and `string.byte`. It matches the stack limit of
    /// Lua's reference implementation.
    static final int RESULTS_MAX = 7_999;

    private static final List<String> ABSENT =
            List.of("_G cmsgpack collectgarbage coroutine gcinfo getfenv load loadstring os setfenv".split(" ", -1));

    private static final LuaFunction NEXT = LuaLibrary.function("", "next", in -> {
        Object[] entry = in.table(1).next(in.run, in.get(2));
        return entry == null ? NIL : entry;
    });

    private static final LuaFunction NEXT_INDEX = LuaLibrary.function("", "ipairs_next", in -> {
        Object value = in.table(1).get(in.run, in.integer(2) + 1);
        return LuaValues.isNil(value) ? NONE : new Object[] {in.integer(2) + 1.0, value};
    });

    private static final LuaTable TABLE = new LuaLibrary("")
            .constant("_VERSION", "Lua 5.1")
            .constant("redis", RedisLibrary.TABLE)
            .constant("server", RedisLibrary.TABLE)
            .constant("string", StringLibrary.TABLE)
            .constant("table", TableLibrary.TABLE)
            .constant("math", MathLibrary.MATH)
            .constant("bit", MathLibrary.BIT)
            .constant("struct", StructLibrary.TABLE)
            .constant("cjson", JsonLibrary.TABLE)
            .constant("next", NEXT)
            .with("pairs", in -> new Object[] {NEXT, in.table(1), NIL})
            .with("ipairs", in -> new Object[] {NEXT_INDEX, in.table(1), 0.0})
            .with("type", in -> LuaValues.typeOf(in.any(1)))
            .with("tonumber", LuaGlobals::toNumber)
            .with("tostring", LuaGlobals::toText)
            .with("assert", LuaGlobals::require)
            .with("error", LuaGlobals::raise)
            .with("pcall", in -> guarded(in.run, in.any(1), in.from(2), error -> errorValue(in.run, error)))
            .with("xpcall", LuaGlobals::guardedWithHandler)
            .with("select", LuaGlobals::select)
            .with("unpack", LuaGlobals::unpack)
            .with("rawequal", in -> LuaValues.areRawEqual(in.run, in.any(1), in.any(2)))
            .with("rawget", in -> in.table(1).get(in.run, in.any(2)))
            .with("rawset", in -> {
                in.table(1).set(in.run, in.any(2), in.any(3));
                return in.get(1);
            })
            .with("getmetatable", LuaGlobals::metatable)
            .with("setmetatable", LuaGlobals::setMetatable)
            .table();

    private LuaGlobals() {}

    static Object get(ScriptRun run, Expression.Global global) {
        Object value = switch (global.name()) {
            case "KEYS" -> run.keys;
            case "ARGV" -> run.arguments;
            default -> TABLE.get(run, global.name());
        };
        if (LuaValues.isNil(value)) {
            run.line = global.line();
            throw run.error(
                    ABSENT.contains(global.name())
                            ? "Althing's scripts have no '" + global.name()
                                    + "': they have redis, string, table, math, struct, cjson and bit"
                            : "Script attempted to access nonexistent global variable '" + global.name() + "'");
        }
        return value;
    }

    private static Object toNumber(LuaArguments in) {
        int base = in.integer(2, 10);
        if (base == 10) {
            return Objects.<Object>requireNonNullElse(LuaValues.toNumber(in.run, in.any(1)), NIL);
        } else if (base < 2 || base > 36) {
            throw in.bad(2, "base out of range");
        }
        in.run.step(in.text(1).length());
        String digits = in.text(1).strip().toLowerCase(Locale.ROOT);
        double number = 0;
        for (int i = base == 16 && digits.startsWith("0x") && digits.length() > 2 ? 2 : 0; i < digits.length(); i++) {
            int digit = Character.digit(digits.charAt(i), base);
            if (digit < 0) {
                return NIL;
            }
            number = number * base + digit;
        }
        return digits.isEmpty() ? NIL : (Object) Math.min(number, 0x1p64);
    }

    private static Object toText(LuaArguments in) {
        Object handler = LuaOperators.metamethod(in.run, in.any(1), "__tostring");
        return LuaValues.isNil(handler)
                ? LuaValues.describe(in.run, in.get(1))
                : LuaValues.first(LuaOperators.call(in.run, handler, null, in.get(1)));
    }

    private static Object require(LuaArguments in) {
        if (!LuaValues.isTrue(in.any(1))) {
            throw in.run.error(in.has(2) ? in.text(2) : "assertion failed!");
        }
        return in.from(1);
    }

    private static Object raise(LuaArguments in) {
        String text = LuaValues.toText(in.run, in.get(1));
        in.run.step(50);
        throw text != null && in.integer(2, 1) > 0 ? in.run.error(text) : new LuaException.Catchable(in.get(1));
    }

    /// Returns the value that `pcall` reports for an error. For a failed command, Redis returns the
    /// error text instead of the error table.
    private static Object errorValue(ScriptRun run, Object error) {
        return error instanceof LuaTable table && table.get(run, "err") instanceof String text ? text : error;
    }

    private static Object guardedWithHandler(LuaArguments in) {
        Object handler = in.any(2);
        return guarded(
                in.run, in.get(1), NONE, error -> LuaValues.first(LuaOperators.call(in.run, handler, null, error)));
    }

    private static Object[] guarded(ScriptRun run, Object function, Object[] arguments, UnaryOperator<Object> onError) {
        int depth = run.depth;
        try {
            return LuaOperators.prepend(true, LuaOperators.call(run, function, null, arguments));
        } catch (LuaException.Catchable e) {
            // Charge for the time that the JVM needs to unwind the stack.
            run.step(20L * (run.depth - depth));
            run.depth = depth;
            return new Object[] {false, onError.apply(e.value())};
        }
    }

    private static Object select(LuaArguments in) {
        if (in.get(1).equals("#")) {
            return in.count() - 1.0;
        }
        int index = in.integer(1) < 0 ? in.count() + in.integer(1) : Math.min(in.integer(1), in.count());
        if (index < 1) {
            throw in.bad(1, "index out of range");
        }
        return in.from(index + 1);
    }

    private static Object unpack(LuaArguments in) {
        LuaTable table = in.table(1);
        int first = in.integer(2, 1);
        long count = Math.max(0, (long) in.integer(3, table.length()) - first + 1);
        if (count > RESULTS_MAX) {
            throw in.run.error("too many results to unpack");
        }
        in.run.step(count / 4);
        var values = new Object[(int) count];
        Arrays.setAll(values, i -> table.get(in.run, first + i));
        return values;
    }

    private static Object metatable(LuaArguments in) {
        Object shown = LuaOperators.metamethod(in.run, in.any(1), "__metatable");
        LuaTable metatable = in.get(1) instanceof LuaTable table ? table.metatable() : null;
        return LuaValues.isNil(shown) && metatable != null ? metatable : shown;
    }

    private static Object setMetatable(LuaArguments in) {
        LuaTable table = in.table(1);
        if (in.count() < 2 || (in.has(2) && !(in.get(2) instanceof LuaTable))) {
            throw in.bad(2, "nil or table expected");
        } else if (!LuaValues.isNil(LuaOperators.metamethod(in.run, table, "__metatable"))) {
            throw in.run.error("cannot change a protected metatable");
        }
        table.setMetatable(in.run, in.has(2) ? in.table(2) : null);
        return table;
    }
}
