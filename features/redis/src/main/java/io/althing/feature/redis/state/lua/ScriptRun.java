package io.althing.feature.redis.state.lua;

import io.althing.store.data.Bytes;
import io.althing.store.data.Limit;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The state of one run of a script. It counts the steps, the memory and the nesting depth, and
/// enforces their limits.
final class ScriptRun {
    @Limit(
            of = "steps of a Lua script, about one for each operator, variable and statement",
            per = Limit.Per.REQUEST,
            beyond = "the script ends with an error")
    static final long STEPS_MAX = 2_000_000;

    @Limit(
            of = "strings and tables that a Lua script creates, including those that it drops",
            per = Limit.Per.REQUEST,
            unit = Limit.Unit.BYTES,
            beyond = "the script ends with an error")
    static final long ALLOCATED_MAX = 32L << 20;

    /// The maximum nesting depth. It is far below what a thread's stack holds, because a real stack
    /// overflow would happen at different points on different members.
    @Limit(
            of = "nested calls, blocks and expressions in a Lua script",
            per = Limit.Per.REQUEST,
            beyond = "the script gets the error `stack overflow`")
    static final int DEPTH_MAX = 300;

    /// The memory of an empty string.
    static final long STRING_BYTES = 40;

    private static final int LEVELS_OF_LIBRARIES = 3;
    private static final int BYTES_PER_STEP = 32;

    /// How many steps a script may run before it reports them to its host. The host can end the
    /// script only at a report.
    private static final int UNSETTLED_STEPS_MAX = 1_000;

    final LuaScript.Host host;
    final LuaTable keys;
    final LuaTable arguments;

    /// The line that is currently executing, for error messages.
    int line = 1;

    int depth;
    boolean isResp3;

    @Nullable
    Long randomState;

    private long steps;
    private long settledSteps;
    private long allocated;
    private long lastId;

    ScriptRun(LuaScript.Host host, List<Bytes> keys, List<Bytes> arguments) {
        this.host = host;
        this.keys = listOf(keys);
        this.arguments = listOf(arguments);
    }

    private LuaTable listOf(List<Bytes> words) {
        var texts = new ArrayList<String>(words.size());
        for (Bytes word : words) {
            texts.add(counted(LuaValues.text(word)));
        }
        return newList(texts);
    }

    void step(long count) {
        steps += count;
        if (steps > STEPS_MAX) {
            throw new LuaException(
                    "ERR the script was ended after " + STEPS_MAX + " steps, in line " + line
                            + ": all other writes wait while a script runs, so split its work into several calls",
                    true);
        }
        if (steps - settledSteps >= UNSETTLED_STEPS_MAX) {
            settle();
        }
    }

    /// Charges bytes that are compared, searched or copied.
    void scan(long bytes) {
        step(bytes / BYTES_PER_STEP);
    }

    /// Charges memory, and ends the script at the limit. If the script chooses the size, call this
    /// before allocating.
    void allocate(long bytes) {
        allocated += Math.min(bytes, ALLOCATED_MAX + 1);
        if (allocated > ALLOCATED_MAX) {
            throw new LuaException(
                    "ERR the script was ended in line " + line + " because it creates more than " + ALLOCATED_MAX
                            + " bytes of strings and tables: split its work into several calls",
                    true);
        }
        scan(bytes);
    }

    /// Charges the memory of a string that already exists, and returns the string. Use it only for
    /// strings no longer than data that was already charged.
    String counted(String text) {
        allocate(STRING_BYTES + text.length());
        return text;
    }

    /// Reports the steps since the previous call to the host.
    void settle() {
        long count = Math.min(steps, STEPS_MAX) - settledSteps;
        settledSteps += count;
        host.step(count);
    }

    /// Enters one nesting level, and raises a Lua error if the maximum depth is exceeded. After an
    /// error, `pcall` restores the depth.
    void enter() {
        step(1);
        if (++depth > DEPTH_MAX) {
            throw error("stack overflow: more than " + DEPTH_MAX + " nested calls, blocks and expressions");
        }
    }

    /// Runs one level of a recursion in a library function. It counts as several nesting levels,
    /// because its stack frames are larger than the interpreter's.
    <T> T nested(Supplier<T> step) {
        depth += LEVELS_OF_LIBRARIES - 1;
        enter();
        T result = step.get();
        depth -= LEVELS_OF_LIBRARIES;
        return result;
    }

    <T> T leave(T result) {
        depth--;
        return result;
    }

    /// Returns a new id for a table or a function. The ids also order such values when they are
    /// table keys.
    long newId() {
        return ++lastId;
    }

    LuaTable newTable() {
        allocate(LuaTable.EMPTY_BYTES);
        return new LuaTable(newId());
    }

    LuaTable newList(List<?> values) {
        LuaTable table = newTable();
        table.appendAll(this, values);
        return table;
    }

    LuaTable newTable(String key, Object value) {
        LuaTable table = newTable();
        table.set(this, key, value);
        return table;
    }

    /// Returns an error that names the current line.
    LuaException.Catchable error(String message) {
        step(50);
        return new LuaException.Catchable(counted("user_script:" + line + ": " + message));
    }
}
