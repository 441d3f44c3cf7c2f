package io.althing.feature.redis.state.lua;

import static io.althing.feature.redis.state.lua.LuaValues.NIL;

import java.util.Arrays;

/// The arguments of a call to a library function, with accessors that check their types. Positions
/// start at 1.
final class LuaArguments {
    final ScriptRun run;

    private final String function;
    private final Object[] values;

    LuaArguments(ScriptRun run, String function, Object[] values) {
        this.run = run;
        this.function = function;
        this.values = values;
    }

    int count() {
        return values.length;
    }

    Object get(int position) {
        return position <= values.length ? values[position - 1] : NIL;
    }

    boolean has(int position) {
        return !LuaValues.isNil(get(position));
    }

    Object[] from(int position) {
        run.step(values.length / 8);
        return Arrays.copyOfRange(values, Math.min(position - 1, values.length), values.length);
    }

    Object any(int position) {
        if (position > values.length) {
            throw bad(position, "value expected");
        }
        return get(position);
    }

    double number(int position) {
        Double number = LuaValues.toNumber(run, get(position));
        if (number == null) {
            throw expected(position, "number");
        }
        return number;
    }

    int integer(int position) {
        return (int) number(position);
    }

    int integer(int position, int absent) {
        return has(position) ? integer(position) : absent;
    }

    String text(int position) {
        String text = LuaValues.toText(run, get(position));
        if (text == null) {
            throw expected(position, "string");
        }
        return text;
    }

    LuaTable table(int position) {
        if (get(position) instanceof LuaTable table) {
            return table;
        }
        throw expected(position, "table");
    }

    LuaException.Catchable expected(int position, String type) {
        return bad(
                position,
                type + " expected, got " + (position > values.length ? "no value" : LuaValues.typeOf(get(position))));
    }

    LuaException.Catchable bad(int position, String problem) {
        return run.error("bad argument #" + position + " to '" + function + "' (" + problem + ")");
    }
}
