package io.althing.feature.redis.state.lua;

import static io.althing.feature.redis.state.lua.LuaValues.NIL;

import io.althing.feature.redis.state.reply.DoubleText;
import io.althing.feature.redis.state.reply.RedisReply;
import io.althing.store.data.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/// Converts between replies and the values of Lua, as Redis' reference of its Lua API describes it.
final class ReplyConversion {
    private static final int DEPTH_MAX = 100;
    private static final int ELEMENT_BYTES = 32;

    private ReplyConversion() {}

    static Object toValue(ScriptRun run, RedisReply reply) {
        run.step(1);
        return switch (reply) {
            case RedisReply.Int(long value) -> (double) value;
            case RedisReply.Bulk(Bytes value) -> run.counted(LuaValues.text(value));
            case RedisReply.Verbatim(Bytes value) -> run.counted(LuaValues.text(value));
            case RedisReply.Status(String text) -> run.newTable("ok", text);
            case RedisReply.Failure(String text) -> run.newTable("err", run.counted(text));
            case RedisReply.Null _, RedisReply.NullArray _ -> run.isResp3 ? NIL : false;
            case RedisReply.Bool(boolean value) -> run.isResp3 ? (Object) value : (Object) (value ? 1.0 : 0.0);
            case RedisReply.Real(double value) ->
                run.isResp3 ? run.newTable("double", value) : run.counted(DoubleText.of(value));
            case RedisReply.Array(var elements) -> list(run, elements);
            case RedisReply.Pairs(var flat) -> list(run, run.isResp3 ? pairs(flat) : flat);
            case RedisReply.MapOf(var elements) -> run.isResp3 ? keyed(run, "map", elements, 2) : list(run, elements);
            case RedisReply.SetOf(var elements) -> run.isResp3 ? keyed(run, "set", elements, 1) : list(run, elements);
        };
    }

    private static LuaTable list(ScriptRun run, List<RedisReply> elements) {
        return run.newList(elements.stream().map(each -> toValue(run, each)).toList());
    }

    private static List<RedisReply> pairs(List<RedisReply> flat) {
        return IntStream.range(0, flat.size() / 2)
                .<RedisReply>mapToObj(i -> new RedisReply.Array(flat.subList(2 * i, 2 * i + 2)))
                .toList();
    }

    private static LuaTable keyed(ScriptRun run, String type, List<RedisReply> elements, int stride) {
        LuaTable table = run.newTable();
        for (int i = 0; i < elements.size(); i += stride) {
            table.set(run, toValue(run, elements.get(i)), stride == 1 ? true : toValue(run, elements.get(i + 1)));
        }
        return run.newTable(type, table);
    }

    static RedisReply toReply(ScriptRun run, Object value) {
        return toReply(run, value, 0);
    }

    /// Converts a Lua value to a reply. The reply is charged as newly allocated memory, because a
    /// small table can refer to one large value many times.
    private static RedisReply toReply(ScriptRun run, Object value, int depth) {
        run.allocate(ELEMENT_BYTES);
        if (depth > DEPTH_MAX) {
            throw new LuaException(
                    "ERR the result of the script has more than " + DEPTH_MAX + " levels of tables, or a cycle");
        }
        return switch (value) {
            case String text -> new RedisReply.Bulk(LuaValues.bytes(run.counted(text)));
            case Double number -> new RedisReply.Int(Math.abs(number) < 0x1p63 ? number.longValue() : Long.MIN_VALUE);
            case Boolean bool ->
                run.isResp3 ? new RedisReply.Bool(bool) : bool ? new RedisReply.Int(1) : RedisReply.NULL;
            case LuaTable table -> tableReply(run, table, depth + 1);
            default -> RedisReply.NULL;
        };
    }

    private static RedisReply tableReply(ScriptRun run, LuaTable table, int depth) {
        if (table.get(run, "err") instanceof String text) {
            return new RedisReply.Failure(oneLine(run.counted(text)));
        } else if (table.get(run, "ok") instanceof String text) {
            return new RedisReply.Status(oneLine(run.counted(text)));
        } else if (table.get(run, "double") instanceof Double number) {
            return new RedisReply.Real(number);
        } else if (table.get(run, "map") instanceof LuaTable map) {
            return new RedisReply.MapOf(entries(run, map, 2, depth));
        } else if (table.get(run, "set") instanceof LuaTable set) {
            return new RedisReply.SetOf(entries(run, set, 1, depth));
        } else if (table.get(run, "big_number") instanceof String
                || table.get(run, "verbatim_string") instanceof LuaTable) {
            throw new LuaException(
                    "ERR Althing's scripts cannot return big_number or verbatim_string: return a string");
        }
        List<RedisReply> elements = new ArrayList<>();
        for (int i = 1; !LuaValues.isNil(table.get(run, i)); i++) {
            elements.add(toReply(run, table.get(run, i), depth));
        }
        return new RedisReply.Array(elements);
    }

    private static List<RedisReply> entries(ScriptRun run, LuaTable table, int parts, int depth) {
        List<RedisReply> elements = new ArrayList<>();
        for (Object[] entry = table.next(run, NIL); entry != null; entry = table.next(run, entry[0])) {
            for (int i = 0; i < parts; i++) {
                elements.add(toReply(run, entry[i], depth));
            }
        }
        return elements;
    }

    /// Returns the text of an error that has ended a script.
    static String errorText(ScriptRun run, Object error) {
        if (error instanceof LuaTable table) {
            return table.get(run, "err") instanceof String text ? text : "ERR unknown error";
        }
        return "ERR " + LuaValues.describe(run, error);
    }

    /// Replaces line breaks, with which a script could forge further replies.
    static String oneLine(String text) {
        return text.replace('\r', ' ').replace('\n', ' ');
    }
}
