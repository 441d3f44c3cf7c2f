package io.althing.feature.redis.state.lua;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.althing.feature.redis.state.reply.DoubleText;
import io.althing.feature.redis.state.reply.RedisReply;
import io.althing.store.data.Bytes;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LuaScriptTest {
    private final List<String> commands = new ArrayList<>();
    private RedisReply nextReply = RedisReply.OK;
    private long steps;

    private final LuaScript.Host host = new LuaScript.Host() {
        @Override
        public RedisReply call(List<Bytes> command) {
            if (LuaValues.text(command.getFirst()).equals("defect")) {
                throw new IllegalStateException("of the host");
            }
            commands.add(command.stream().map(LuaValues::text).collect(Collectors.joining(" ")));
            return nextReply;
        }

        @Override
        public void step(long count) {
            steps += count;
        }

        @Override
        public long randomSeed() {
            return commands.size();
        }
    };

    private RedisReply run(String source) {
        return LuaScript.compile(LuaValues.bytes(source))
                .run(List.of(Bytes.utf8("k")), List.of(Bytes.utf8("a"), Bytes.utf8("2")), host);
    }

    private String shown(String source) {
        try {
            return shown(run(source));
        } catch (LuaException e) {
            return shown(e.reply()).replaceFirst(" script: \\p{XDigit}{40}, on @user_script:1\\.$", "");
        }
    }

    private static String shown(RedisReply reply) {
        return switch (reply) {
            case RedisReply.Bulk(Bytes value) ->
                LuaValues.text(value)
                        .chars()
                        .mapToObj(c -> c >= ' ' && c < 127 ? Character.toString(c) : "\\x%02x".formatted(c))
                        .collect(Collectors.joining("", "\"", "\""));
            case RedisReply.Int(long value) -> Long.toString(value);
            case RedisReply.Status(String text) -> "+" + text;
            case RedisReply.Failure(String text) -> "-" + text;
            case RedisReply.Real(double value) -> "," + DoubleText.of(value);
            case RedisReply.Bool(boolean value) -> value ? "#t" : "#f";
            case RedisReply.Array(var all) ->
                all.stream().map(LuaScriptTest::shown).toList().toString();
            case RedisReply.MapOf(var all) -> "map" + shown(new RedisReply.Array(all));
            case RedisReply.SetOf(var all) -> "set" + shown(new RedisReply.Array(all));
            case RedisReply.Null _ -> "null";
            default -> throw new AssertionError(reply);
        };
    }

    @Test
    void scriptsGetTheRepliesThatARealServerGave() throws IOException {
        List<String> lines;
        try (InputStream file = getClass().getResourceAsStream("scripts.txt")) {
            lines = new String(file.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> !line.isEmpty() && !line.startsWith("#"))
                    .toList();
        }
        List<String> differences = new ArrayList<>();
        for (int i = 0; i < lines.size(); i += 2) {
            String actual = shown(lines.get(i));
            if (!actual.equals(lines.get(i + 1).strip())) {
                differences.add("\n" + lines.get(i) + "\n" + lines.get(i + 1) + "\n    " + actual);
            }
        }
        assertThat(lines).hasSizeGreaterThan(200);
        assertThat(String.join("", differences)).isEmpty();
    }

    @Test
    void numbersReachCommandsWithAllTheirDigits() {
        run("redis.call('zadd', KEYS[1], 1800000000001, 1800000000000.5, 0.1, 1e30, 2^53)");
        assertThat(commands).containsExactly("zadd k 1800000000001 1800000000000.5 0.1 1e+30 9007199254740992");
    }

    @Test
    void callRaisesTheErrorOfACommandAndPcallReturnsIt() {
        nextReply = new RedisReply.Failure("WRONGTYPE no hash");
        assertThat(shown("redis.call('hget') return 1")).isEqualTo("-WRONGTYPE no hash");
        assertThat(shown("return {redis.pcall('hget').err, pcall(redis.call, 'hget')}"))
                .isEqualTo("[\"WRONGTYPE no hash\", null, \"WRONGTYPE no hash\"]");
    }

    @Test
    void repliesHaveTheShapesOfTheChosenProtocol() {
        nextReply = new RedisReply.Pairs(List.of(RedisReply.NULL, new RedisReply.Real(1.5)));
        assertThat(shown("return redis.call('x')")).isEqualTo("[null, \"1.5\"]");
        assertThat(shown("redis.setresp(3) return redis.call('x')[1][2]")).isEqualTo(",1.5");
    }

    @Test
    void anErrorNamesItsLine() {
        assertThat(shown("#!lua flags=no-writes\nlocal t = {}\n--[[\n]]\nreturn t.a.b"))
                .startsWith("-ERR user_script:5: attempt to index field 'a' (a nil value)")
                .endsWith("@user_script:5.");
    }

    @Test
    void aScriptCannotCatchAnExceptionOfItsHost() {
        assertThatThrownBy(() -> run("pcall(redis.call, 'defect')")).hasMessage("of the host");
    }

    @Test
    void randomNumbersFollowTheSeedOfTheHost() {
        String first = shown("return math.random(1e9)");
        assertThat(shown("return math.random(1e9)")).isEqualTo(first);
        assertThat(shown("redis.call('x') return math.random(1e9)")).isNotEqualTo(first);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "while true do end",
                "while true do pcall(function() while true do end end) end",
                "while true do pcall(function() local function f() return f() end f() end) end",
                "for i = 1, 0, 0 do end",
                "return string.rep('x', 2^31 - 1)",
                "local s = 'x' while true do s = s .. s end",
                "local t = {} for i = 1, 1e9 do t[i] = {} end",
                "local t = {} for i = 1, 1e9 do table.insert(t, 1, i) end",
                "table.insert({}, -2^31, 1)",
                "return string.find(('a'):rep(40), ('a*'):rep(40) .. 'b')",
                "return string.find(('a'):rep(1e6), ('a'):rep(5e5) .. 'b', 1, true)",
                "local s = ('a'):rep(1e5) return s:gsub('.', s)",
                "local s, u = ('a'):rep(1e7), ('a'):rep(1e7) while s == u do end",
                "local s = (' '):rep(1e6) while true do tonumber(s) end",
                "while true do tostring(1e-300) end",
                "local t = {1} for i = 1, 40 do t = {t, t} end return t",
                "local t = {1} for i = 1, 40 do t = {t, t} end return cjson.encode(t)",
                "return table.concat(setmetatable({('x'):rep(1e7), '', '', '', ''}, {}), ('y'):rep(1e7))",
                "local function f(...) return f(unpack({}, 1, 7000)) end while true do pcall(f) end"
            })
    @Tag("extended")
    void workWithoutEndReachesALimitThatTheScriptCannotCatch(String source) {
        assertThatThrownBy(() -> run(source))
                .isInstanceOfSatisfying(
                        LuaException.class,
                        e -> assertThat(e.isLimit()).as(e.getMessage()).isTrue());
        assertThat(steps).isLessThan(2 * ScriptRun.STEPS_MAX);
    }

    /// The thread that applies the log has twice this stack. Compiled frames are the largest, so each script runs
    /// often.
    @Test
    void recursionEndsBeforeTheStackOfTheThread() throws Exception {
        List<String> sources = List.of(
                "local function f() return 1 + f() end return f()",
                "local function f() return assert(pcall(f)) end return f()",
                "local function f() return ('a'):gsub('.', f) end return f()",
                "local function f() table.sort({1, 2}, f) end return f()",
                "local function f() for _ in f do end end return f()",
                "return setmetatable({}, {__index = function(t) return t.x end}).x",
                "local function f() return {f()} end return f()",
                "return 1" + " + 1".repeat(10_000),
                "return type" + "()".repeat(10_000),
                "return string.find(('a'):rep(1e4), ('a?'):rep(1e4))",
                "return cjson.decode(('['):rep(1e5))",
                "local t = {} t[1] = t return cjson.encode(t)",
                "local t = {} t[1] = t return t",
                "return " + "(".repeat(10_000),
                "return " + "{".repeat(10_000),
                "return function() ".repeat(1_000));
        var replies = new FutureTask<>(() -> Collections.nCopies(10, sources).stream()
                .flatMap(List::stream)
                .map(this::shown)
                .toList());
        new Thread(null, replies, "small-stack", 512 << 10).start();
        assertThat(replies.get()).allSatisfy(reply -> assertThat(reply).containsAnyOf("stack overflow", "levels"));
    }

    @Test
    void whatIsMissingIsNamed() {
        assertThat(shown("return cmsgpack.pack(1)")).contains("have no 'cmsgpack'");
        assertThat(shown("-".repeat(LuaScript.SOURCE_MAX + 1))).contains("longer than");
    }
}
