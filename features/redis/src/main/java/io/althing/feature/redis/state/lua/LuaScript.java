package io.althing.feature.redis.state.lua;

import io.althing.feature.redis.state.lua.LuaSyntax.Prototype;
import io.althing.feature.redis.state.reply.RedisReply;
import io.althing.store.data.Bytes;
import io.althing.store.data.Digests;
import io.althing.store.data.Limit;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;

/// A compiled script. It is immutable, and each run has the same result on every member.
///
/// Scripts have `redis` (also as `server`), `string`, `table`, `math`, `struct`, `cjson` and `bit`.
/// They have no coroutines, `loadstring`, `cmsgpack` or `os`. `pairs` visits the list part of a
/// table first, and the other keys in their order.
public final class LuaScript {
    @Limit(of = "source of a Lua script", per = Limit.Per.REQUEST, unit = Limit.Unit.BYTES)
    public static final int SOURCE_MAX = 64 << 10;

    /// What a script needs from the state machine.
    public interface Host {
        /// Runs a Redis command for the script. An error is returned as a [RedisReply.Failure].
        RedisReply call(List<Bytes> command);

        /// Charges computation, in steps of about 0.1 µs.
        void step(long count);

        /// Returns a number for `math.random` that is the same on all members, and differs from run
        /// to run.
        long randomSeed();
    }

    private final Prototype main;
    private final String sha1;
    private final List<String> flags;

    private LuaScript(Prototype main, String sha1, List<String> flags) {
        this.main = main;
        this.sha1 = sha1;
        this.flags = flags;
    }

    /// Compiles a script. The time and memory needed are proportional to the length of the source.
    ///
    /// @throws LuaException if the source is too long, or is not valid Lua
    public static LuaScript compile(Bytes source) {
        if (source.length() > SOURCE_MAX) {
            throw new LuaException(
                    "ERR the script is longer than " + SOURCE_MAX + " bytes: pass its data as arguments");
        }
        String text = LuaValues.text(source);
        List<String> flags = List.of();
        if (text.startsWith("#!")) {
            int end = text.indexOf('\n');
            if (end < 0) {
                throw new LuaException("ERR Invalid script shebang");
            }
            flags = flagsOf(text.substring(0, end).strip().split(" +", -1));
            text = text.substring(end);
        }
        return new LuaScript(LuaParser.parse(text), sha1(source), flags);
    }

    private static List<String> flagsOf(String[] shebang) {
        if (!shebang[0].equals("#!lua")) {
            throw new LuaException("ERR Unexpected engine in script shebang: " + shebang[0]);
        }
        var known = List.of("no-writes", "allow-oom", "allow-stale", "no-cluster", "allow-cross-slot-keys");
        List<String> flags = new ArrayList<>();
        for (String option : Arrays.asList(shebang).subList(1, shebang.length)) {
            if (!option.startsWith("flags=")) {
                throw new LuaException("ERR Unknown lua shebang option: " + option);
            }
            for (String flag : option.substring("flags=".length()).split(",", -1)) {
                if (known.contains(flag)) {
                    flags.add(flag);
                } else if (!flag.isEmpty()) {
                    throw new LuaException("ERR Unexpected flag in script shebang: " + flag);
                }
            }
        }
        return List.copyOf(flags);
    }

    /// Returns the name of a script for `EVALSHA`: 40 lower-case hexadecimal digits.
    public static String sha1(Bytes source) {
        return HexFormat.of().formatHex(Digests.of("SHA-1").digest(source.array()));
    }

    /// Returns whether the script's first line has the flag `no-writes`. The host must then refuse
    /// writes.
    public boolean isReadOnly() {
        return flags.contains("no-writes");
    }

    /// Runs the script, and converts its result to a reply by Redis' rules. Exceptions from the
    /// host are propagated.
    ///
    /// @throws LuaException if the script does not catch an error, or reaches a limit
    public RedisReply run(List<Bytes> keys, List<Bytes> arguments, Host host) {
        var run = new ScriptRun(host, keys, arguments);
        try {
            return ReplyConversion.toReply(run, LuaValues.first(LuaInterpreter.execute(run, main)));
        } catch (LuaException.Catchable e) {
            String place = " script: " + sha1 + ", on @user_script:" + run.line + ".";
            throw new LuaException(ReplyConversion.errorText(run, e.value()) + place);
        } finally {
            run.settle();
        }
    }
}
