package io.althing.feature.redis.state.command;

import static io.althing.feature.redis.state.command.RedisCommand.Effect.SCRIPT;
import static io.althing.feature.redis.state.command.RedisCommand.withoutKey;
import static io.althing.feature.redis.state.command.RedisReplies.OK;
import static io.althing.feature.redis.state.command.RedisReplies.array;
import static io.althing.feature.redis.state.command.RedisReplies.failure;
import static io.althing.feature.redis.state.command.RedisReplies.flag;
import static io.althing.feature.redis.state.command.RedisReplies.text;
import static io.althing.feature.redis.state.data.RedisTables.SCRIPTS;
import static io.althing.feature.redis.state.data.RedisTables.SCRIPT_AGES;

import io.althing.feature.redis.state.data.CommandException;
import io.althing.feature.redis.state.data.RedisDatabase;
import io.althing.feature.redis.state.data.RedisRights;
import io.althing.feature.redis.state.data.RedisTables;
import io.althing.feature.redis.state.lua.LuaException;
import io.althing.feature.redis.state.lua.LuaScript;
import io.althing.feature.redis.state.reply.RedisReply;
import io.althing.platform.state.Refusal;
import io.althing.store.auth.Team;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.data.Bytes;
import io.althing.store.data.Limit;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/// Implements `EVAL`, `EVALSHA` and `SCRIPT`. Scripts are replicated, so a client needs to load a
/// script only once.
final class EvalCommands {
    @Limit(
            of = "stored Lua scripts",
            per = Limit.Per.CLUSTER,
            shared = true,
            beyond = "the oldest is forgotten, and its clients load it again",
            harmless = "they get `NOSCRIPT`, as from Redis")
    private static final int SCRIPTS_MAX = 1_000;

    @Limit(of = "commands that one run of a Lua script calls", per = Limit.Per.REQUEST)
    private static final int CALLS_MAX = 10_000;

    private static final int COMPILE_STEPS_PER_BYTE = 5;
    private static final int STORED_STEPS_PER_BYTE = 2;

    /// The largest source whose compiled form is cached. Larger scripts are compiled for each run.
    private static final int KEPT_SOURCE_BYTES_MAX = 4 << 10;

    /// The limit for the total size of the cached sources. It is small because a compiled script
    /// can take 50 times the memory of its source.
    private static final int ALL_KEPT_SOURCE_BYTES_MAX = 256 << 10;

    /// The cache of compiled scripts by source, least recently used first. Results must not depend
    /// on this cache, and a client can evict its entries, so every run is charged for a
    /// compilation. Guarded by its own lock.
    private static final LinkedHashMap<Bytes, LuaScript> COMPILED = new LinkedHashMap<>(SCRIPTS_MAX, 1, true);

    /// The total size of the sources in [#COMPILED]. Guarded by the lock of that map.
    private static int keptSourceBytes;

    private EvalCommands() {}

    static List<RedisCommand> all() {
        return List.of(
                withoutKey("eval", -3, SCRIPT, (run, words) -> evaluate(run, words, false, false)),
                withoutKey("eval_ro", -3, SCRIPT, (run, words) -> evaluate(run, words, false, true)),
                withoutKey("evalsha", -3, SCRIPT, (run, words) -> evaluate(run, words, true, false)),
                withoutKey("evalsha_ro", -3, SCRIPT, (run, words) -> evaluate(run, words, true, true)),
                withoutKey("script", -2, SCRIPT, EvalCommands::manage));
    }

    private static RedisReply manage(RedisExecution run, RedisWords words) {
        requireAnyRight(run);
        switch (words.option(1)) {
            case "load" -> {
                words.requireForSubcommand(3);
                String sha = LuaScript.sha1(words.get(2));
                try {
                    load(run, sha, words.get(2));
                    return text(sha);
                } catch (LuaException e) {
                    return e.reply();
                }
            }
            case "exists" -> {
                words.requireForSubcommand(-3);
                return array(IntStream.range(2, words.size())
                        .mapToObj(i -> flag(SCRIPTS.contains(run.keys(), rowOf(run, words.option(i))))));
            }
            case "flush" -> {
                run.requireAllKeys(true);
                SCRIPTS.all().delete(run.workspace(), Integer.MAX_VALUE);
                return OK;
            }
            case "kill" -> throw new CommandException("NOTBUSY No scripts in execution right now.");
            default -> throw words.unknownSubcommand("LOAD, EXISTS and FLUSH");
        }
    }

    /// Each team has its own scripts, so that no other user can run or detect them.
    private static String rowOf(RedisExecution run, String sha) {
        if (run.workspace().team() instanceof Team team) {
            return team.name() + ":" + sha;
        }
        // A client without a team could otherwise name a team's row, by sending `TEAM:SHA` as the digest.
        return run.keys().featureLevel() >= FeatureLevel.THIRD ? sha.replace(':', '?') : sha;
    }

    private static void requireAnyRight(RedisExecution run) {
        if (run.rights.ranges().isEmpty()) {
            throw RedisExecution.denied("scripts", "READ", "some key that begins with " + RedisRights.KEYS);
        }
    }

    /// Compiles a script, and stores it if it is not stored yet.
    private static LuaScript load(RedisExecution run, String sha, Bytes source) {
        RedisTables.Script stored = SCRIPTS.get(run.keys(), rowOf(run, sha));
        if (stored != null && !stored.source().equals(source)) {
            throw new CommandException("ERR another script has the same SHA-1: change a character of this one");
        }
        LuaScript script = compile(run, source, stored != null);
        if (stored == null && source.length() <= KEPT_SOURCE_BYTES_MAX) {
            // The first run of a script that renews or releases a lock must succeed while the feature is full.
            run.workspace().runOutsideQuota(() -> store(run, rowOf(run, sha), source));
        } else if (stored == null) {
            store(run, rowOf(run, sha), source);
        }
        return script;
    }

    private static void store(RedisExecution run, String sha, Bytes source) {
        if (SCRIPTS.all().count(run.keys()) >= SCRIPTS_MAX) {
            var keys = run.workspace();
            SCRIPT_AGES
                    .all()
                    .surplus(keys, 1, age -> keys.accountOf(SCRIPTS.bytesOf(age.sha())))
                    .forEach(age -> SCRIPTS.delete(keys, age.sha()));
        }
        SCRIPTS.put(
                run.workspace(),
                sha,
                new RedisTables.Script(source, run.workspace().nextRevision()));
    }

    private static LuaScript compile(RedisExecution run, Bytes source, boolean isStored) {
        boolean isKept = source.length() <= KEPT_SOURCE_BYTES_MAX;
        run.step((long) source.length() * (isKept && isStored ? STORED_STEPS_PER_BYTE : COMPILE_STEPS_PER_BYTE));
        if (!isKept) {
            return LuaScript.compile(source);
        }
        synchronized (COMPILED) {
            LuaScript script = COMPILED.get(source);
            if (script == null) {
                script = LuaScript.compile(source);
                COMPILED.put(source, script);
                keptSourceBytes += source.length();
            }
            while (COMPILED.size() > SCRIPTS_MAX || keptSourceBytes > ALL_KEPT_SOURCE_BYTES_MAX) {
                keptSourceBytes -= COMPILED.pollFirstEntry().getKey().length();
            }
            return script;
        }
    }

    private static RedisReply evaluate(RedisExecution run, RedisWords words, boolean isStored, boolean isReadOnly) {
        requireAnyRight(run);
        long keyCount = words.integer(2);
        if (keyCount < 0 || keyCount > words.size() - 3) {
            throw new CommandException(
                    keyCount < 0
                            ? "ERR Number of keys can't be negative"
                            : "ERR Number of keys can't be greater than number of args");
        }
        int firstArgument = 3 + (int) keyCount;
        List<Bytes> keys = words.words().subList(3, firstArgument);
        for (Bytes key : keys) {
            if (!run.rights.allows(RedisRights.KEYS, key, false)) {
                throw RedisExecution.denied("a key", "READ", RedisRights.KEYS + "NAME");
            }
        }
        int database = run.database.index();
        run.isInScript = true;
        try {
            LuaScript script =
                    isStored ? stored(run, words.option(1)) : load(run, LuaScript.sha1(words.get(1)), words.get(1));
            var calls = new Calls(run, isReadOnly || script.isReadOnly(), new AtomicInteger());
            Supplier<RedisReply> body = () -> script.run(keys, words.from(firstArgument), calls);
            return calls.isReadOnly()
                    ? body.get()
                    : RedissonNumbers.runScript(run, keys, words.size() > firstArgument, body);
        } catch (LuaException e) {
            if (e.isLimit()) {
                // Refuse the whole operation, which undoes its writes. No script expects to be stopped halfway.
                throw Refusal.Kind.RESOURCE_EXHAUSTED.because(
                        String.valueOf(e.getMessage()).replaceFirst("^ERR ", ""));
            }
            return e.reply();
        } finally {
            run.isInScript = false;
            run.database.select(database);
        }
    }

    private static LuaScript stored(RedisExecution run, String sha) {
        RedisTables.Script script = SCRIPTS.get(run.keys(), rowOf(run, sha));
        if (script == null) {
            throw new CommandException("NOSCRIPT No matching script. Please use EVAL.");
        }
        return compile(run, script.source(), true);
    }

    /// Connects a running script to the state machine: executes its `redis.call` commands, and
    /// charges its steps.
    private record Calls(RedisExecution run, boolean isReadOnly, AtomicInteger count) implements LuaScript.Host {
        @Override
        public RedisReply call(List<Bytes> arguments) {
            RedisDatabase.requireAtMost(count.incrementAndGet(), CALLS_MAX, "commands in one run of a script");
            var words = new RedisWords(arguments);
            RedisCommand command = RedisCommands.find(words.name());
            if (command == null || command.featureLevel() > run.keys().featureLevel()) {
                // A script can store this text, so it must not change below feature level 3.
                return failure("ERR Unknown Redis command called from script"
                        + (run.isAtThirdLevel() ? ": '" + words.quoted(0) + "'" : ""));
            }
            if (!words.fits(command.arity())) {
                return failure("ERR Wrong number of args calling Redis command from script");
            }
            if (command.effect() == SCRIPT || command.name().equals("unwatch")) {
                return failure("ERR This Redis command is not allowed from script");
            }
            return isReadOnly && command.effect().isWrite()
                    ? failure("ERR Write commands are not allowed from read-only scripts.")
                    : run.run(words);
        }

        @Override
        public void step(long count) {
            run.step(count);
        }

        @Override
        public long randomSeed() {
            return run.workspace().nextRevision() + run.workspace().timeMillis();
        }
    }
}
