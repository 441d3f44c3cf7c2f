package io.althing.feature.redis.state.command;

import static io.althing.feature.redis.state.data.RedisValue.Type.STRING;

import io.althing.feature.redis.state.data.CommandException;
import io.althing.feature.redis.state.data.RedisDatabase;
import io.althing.feature.redis.state.data.RedisKey;
import io.althing.feature.redis.state.data.RedisRights;
import io.althing.feature.redis.state.data.RedisValue;
import io.althing.feature.redis.state.data.StringBytes;
import io.althing.feature.redis.state.data.SubscriberCount;
import io.althing.feature.redis.state.reply.RedisReply;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.data.Bytes;
import io.althing.store.module.KeyspaceView;
import io.althing.store.module.Workspace;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Function;

/// Runs the commands of one operation or one read, with the rights of one caller. Not thread-safe.
public final class RedisExecution {
    private static final int COMMAND_STEPS = 50;
    private static final int BYTES_PER_STEP = 256;

    final RedisDatabase database;
    final RedisRights rights;
    final String client;
    final List<SubscriberCount> subscribers;
    boolean isInScript;
    private long randomState;

    /// @param seed the start of the random numbers, which must be the same at all members
    public RedisExecution(
            RedisDatabase database, RedisRights rights, List<SubscriberCount> subscribers, long seed, String client) {
        this.client = client;
        this.randomState = seed;
        this.subscribers = subscribers;
        this.database = database;
        // Each command compares its rights with the constant, which is quickest for the same object.
        this.rights = rights.equals(RedisRights.ALL) ? RedisRights.ALL : rights;
    }

    /// Runs one command, and returns its reply, which may be an error reply.
    public RedisReply run(RedisWords words) {
        try {
            long bytes = 0;
            for (Bytes word : words.words()) {
                bytes += word.length();
            }
            step(COMMAND_STEPS + (long) words.size() * rights.ranges().size() + bytes / BYTES_PER_STEP);
            RedisCommand command = RedisCommands.of(words, keys().featureLevel());
            requireKeys(rights, command, words, _ -> "NAME");
            RedisReply reply = command.handler().run(this, words);
            if (database.isTracking()
                    && (command.effect() == RedisCommand.Effect.READ
                            || command.effect() == RedisCommand.Effect.TIMED_READ)) {
                command.keysOf(words).forEach(name -> database.noteRead(database.key(name)));
            }
            return reply;
        } catch (CommandException e) {
            return e.reply();
        }
    }

    /// Requires READ permission for the keys of a command, and also WRITE permission if it changes
    /// them. Writes need READ because nearly every reply reveals something about a value. The error
    /// names the key, so use this only for commands that the client itself has sent, not for those
    /// of scripts.
    public static void requireKeys(RedisRights rights, RedisCommand command, RedisWords words) {
        requireKeys(rights, command, words, key -> new RedisWords(List.of(key)).quoted(0));
    }

    private static void requireKeys(
            RedisRights rights, RedisCommand command, RedisWords words, Function<Bytes, String> name) {
        if (rights.equals(RedisRights.ALL)) {
            return;
        }
        for (Bytes key : command.keysOf(words)) {
            if (!rights.allows(RedisRights.KEYS, key, false)
                    || command.effect().isWrite() && !rights.allows(RedisRights.KEYS, key, true)) {
                throw denied(
                        "a key", command.effect().isWrite() ? "READWRITE" : "READ", RedisRights.KEYS + name.apply(key));
            }
        }
    }

    /// Returns the error for a missing permission. Do not pass the name of a key that a script has
    /// chosen, because that name could reveal data.
    public static CommandException denied(String what, String access, String key) {
        return new CommandException(
                "NOPERM No permissions to access " + what + ": a role of the user needs " + access + " on " + key);
    }

    /// Returns a key that the definition of the command does not list, and checks its permissions.
    RedisKey allowedKey(Bytes name, boolean isWrite) {
        step(rights.ranges().size());
        if (!rights.allows(RedisRights.KEYS, name, false) || !rights.allows(RedisRights.KEYS, name, isWrite)) {
            throw denied("a key", isWrite ? "READWRITE" : "READ", RedisRights.KEYS + shown(name));
        }
        return database.key(name);
    }

    /// Returns a name for an error. A name that a script has chosen could reveal data.
    private String shown(Bytes name) {
        return isInScript ? "NAME" : new RedisWords(List.of(name)).quoted(0);
    }

    void requireAllKeys(boolean isWrite) {
        if (!rights.allowsAllKeys(isWrite)) {
            throw denied("all keys", isWrite ? "WRITE" : "READ", "the prefix " + RedisRights.KEYS);
        }
    }

    void step(long count) {
        keys().budget().step(count);
    }

    /// Returns a pseudo-random number from 0 to `bound - 1`. The generator is SplitMix64. It must
    /// never change, because all members must choose the same members of a set.
    int nextRandom(int bound) {
        randomState += 0x9E3779B97F4A7C15L;
        long mixed = (randomState ^ randomState >>> 30) * 0xBF58476D1CE4E5B9L;
        mixed = (mixed ^ mixed >>> 27) * 0x94D049BB133111EBL;
        return Math.floorMod(mixed ^ mixed >>> 31, bound);
    }

    /// Returns random positions among `size` elements. Each position has the same chance.
    ///
    /// @param mayRepeat whether a position may be chosen several times. If not, `count` must be at
    ///     most `size`
    List<Integer> randomPositions(int size, long count, boolean mayRepeat) {
        // These are the first steps of a Fisher-Yates shuffle of the positions. The map holds only the swapped ones.
        var swapped = new TreeMap<Integer, Integer>();
        var chosen = new ArrayList<Integer>();
        for (int i = 0; i < count; i++) {
            int drawn = mayRepeat ? nextRandom(size) : i + nextRandom(size - i);
            chosen.add(swapped.getOrDefault(drawn, drawn));
            if (!mayRepeat) {
                swapped.put(drawn, swapped.getOrDefault(i, i));
            }
        }
        return chosen;
    }

    /// Returns whether the options and corrections that came with feature level 3 apply.
    boolean isAtThirdLevel() {
        return keys().featureLevel() >= FeatureLevel.THIRD;
    }

    /// Returns the bytes of a string. If the key does not exist, the string is empty.
    StringBytes string(RedisKey key) {
        RedisValue found = database.findString(key);
        long nowMillis = keys().time().dates().calendarMillis();
        return new StringBytes(
                database, key, found == null ? new RedisValue(STRING, Bytes.EMPTY, 0, nowMillis, false, 0, "") : found);
    }

    KeyspaceView keys() {
        return database.keys();
    }

    Workspace workspace() {
        return database.workspace();
    }

    /// Returns the key that is the first argument of the command.
    RedisKey key(RedisWords words) {
        return database.key(words.get(1));
    }

    /// Returns the key that is the first argument of the command. Also checks its type, and removes
    /// it if it has expired.
    RedisKey key(RedisWords words, RedisValue.Type type) {
        RedisKey key = key(words);
        database.find(key, type);
        return key;
    }

    /// Returns the value of a key. If the key does not exist, returns an empty value that is not
    /// stored yet.
    RedisValue findOrNew(RedisKey key, RedisValue.Type type) {
        return database.find(key, type) instanceof RedisValue found
                ? found
                : new RedisValue(
                        type, Bytes.EMPTY, 0, workspace().calendarMillis(), isInScript, 0, isInScript ? client : "");
    }
}
