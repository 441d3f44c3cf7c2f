package io.althing.feature.redis.state.lua;

import static io.althing.feature.redis.state.lua.LuaValues.NONE;

import io.althing.feature.redis.state.reply.DoubleText;
import io.althing.feature.redis.state.reply.RedisReply;
import io.althing.store.data.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/// The library `redis`, through which a script runs commands.
final class RedisLibrary {
    static final LuaTable TABLE = new LuaLibrary("redis")
            .with("call", in -> call(in, true))
            .with("pcall", in -> call(in, false))
            .with("error_reply", RedisLibrary::errorReply)
            .with(
                    "status_reply",
                    in -> in.count() == 1 && in.get(1) instanceof String text
                            ? in.run.newTable("ok", text)
                            : wrongArguments(in))
            .with("sha1hex", RedisLibrary::sha1)
            .with("setresp", RedisLibrary::setProtocol)
            // `redis.log` does nothing, because a script runs on every member, and again when the journal is
            // replayed.
            .with("log", _ -> NONE)
            .with("replicate_commands", _ -> true)
            .constant("LOG_DEBUG", 0.0)
            .constant("LOG_VERBOSE", 1.0)
            .constant("LOG_NOTICE", 2.0)
            .constant("LOG_WARNING", 3.0)
            .table();

    private RedisLibrary() {}

    private static Object call(LuaArguments in, boolean raises) {
        RedisReply reply = execute(in);
        Object value = ReplyConversion.toValue(in.run, reply);
        if (raises && reply instanceof RedisReply.Failure) {
            throw new LuaException.Catchable(value);
        }
        return value;
    }

    private static RedisReply execute(LuaArguments in) {
        if (in.count() == 0) {
            return new RedisReply.Failure("ERR Please specify at least one argument for this call");
        }
        List<Bytes> command = new ArrayList<>();
        for (Object argument : in.from(1)) {
            if (!(argument instanceof String || argument instanceof Double)) {
                return new RedisReply.Failure("ERR Command arguments must be strings or integers");
            }
            in.run.step(2);
            command.add(LuaValues.bytes(in.run.counted(
                    argument instanceof Double number ? DoubleText.of(number + 0.0) : (String) argument)));
        }
        // Charge by depth, because an exception inside a command records the whole stack trace.
        in.run.step(20 + 2L * in.run.depth);
        in.run.settle();
        return in.run.host.call(command);
    }

    private static Object errorReply(LuaArguments in) {
        if (in.count() != 1 || !(in.get(1) instanceof String text)) {
            return wrongArguments(in);
        }
        String error = in.run.counted(text.startsWith("-") ? text.substring(1) : text);
        return in.run.newTable("err", error.contains(" ") ? error : "ERR " + error);
    }

    private static Object wrongArguments(LuaArguments in) {
        return in.run.newTable("err", "ERR wrong number or type of arguments");
    }

    private static Object sha1(LuaArguments in) {
        if (in.count() != 1) {
            throw new LuaException.Catchable(in.run.newTable("err", "ERR wrong number of arguments"));
        }
        String text = Objects.requireNonNullElse(LuaValues.toText(in.run, in.get(1)), "");
        in.run.step(20 + text.length() / 8);
        return in.run.counted(LuaScript.sha1(LuaValues.bytes(text)));
    }

    private static Object setProtocol(LuaArguments in) {
        if (in.integer(1) != 2 && in.integer(1) != 3) {
            throw new LuaException.Catchable(in.run.newTable("err", "ERR RESP version must be 2 or 3."));
        }
        in.run.isResp3 = in.integer(1) == 3;
        return NONE;
    }
}
