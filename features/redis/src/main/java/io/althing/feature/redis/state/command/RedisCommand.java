package io.althing.feature.redis.state.command;

import io.althing.feature.redis.state.reply.RedisReply;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.data.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/// The definition of a command that the state machine executes.
///
/// @param arity the number of words, including the name. A negative value is a minimum: -3 means at
///     least 3 words
/// @param lastKey the position of the last key: 0 if no key has a fixed position, -1 for the last
///     word, -2 for the word before it
/// @param keyStep the distance between the positions of two keys
/// @param firstKey the position of the first key
/// @param countPosition the position of a number that says how many keys follow it; 0 for none
/// @param featureLevel the feature level from which the command is known
public record RedisCommand(
        String name,
        int arity,
        Effect effect,
        int lastKey,
        int keyStep,
        Handler handler,
        int firstKey,
        int countPosition,
        int featureLevel) {
    RedisCommand(String name, int arity, Effect effect, int lastKey, int keyStep, Handler handler) {
        this(name, arity, effect, lastKey, keyStep, handler, 1, 0, FeatureLevel.FIRST);
    }

    public enum Effect {
        /// The command only reads, so a member can serve it without the log.
        READ,
        /// The command changes nothing, but needs the timestamp of a log entry.
        TIMED_READ,
        WRITE,
        /// The command only frees space, so it is allowed while the store is full.
        REMOVE,
        /// The command loads or runs a script.
        SCRIPT;

        public boolean isWrite() {
            return this == WRITE || this == REMOVE;
        }
    }

    public interface Handler {
        /// Executes the command and returns its reply.
        ///
        /// @throws CommandException for an error reply. It must be thrown before anything is
        ///     changed
        RedisReply run(RedisExecution execution, RedisWords words);
    }

    /// Returns a command whose first argument is its only key.
    static RedisCommand ofKey(String name, int arity, Effect effect, Handler handler) {
        return new RedisCommand(name, arity, effect, 1, 1, handler);
    }

    static RedisCommand withoutKey(String name, int arity, Effect effect, Handler handler) {
        return new RedisCommand(name, arity, effect, 0, 0, handler);
    }

    RedisCommand withFirstKey(int position) {
        return new RedisCommand(name, arity, effect, lastKey, keyStep, handler, position, countPosition, featureLevel);
    }

    RedisCommand withCountedKeys(int position) {
        return new RedisCommand(name, arity, effect, lastKey, keyStep, handler, firstKey, position, featureLevel);
    }

    RedisCommand since(int level) {
        return new RedisCommand(name, arity, effect, lastKey, keyStep, handler, firstKey, countPosition, level);
    }

    /// Returns whether this call changes nothing. `SORT` and `GEORADIUS` count as writes, but write
    /// only with an option. They examine a whole key, which should not block other writers.
    public boolean onlyReads(RedisWords words) {
        return effect == Effect.READ
                || (name.equals("sort") || name.startsWith("georadius"))
                        && IntStream.range(2, words.size())
                                .noneMatch(i -> words.option(i).startsWith("store"));
    }

    public List<Bytes> keysOf(RedisWords words) {
        var keys = new ArrayList<Bytes>();
        for (int i = firstKey;
                i <= (lastKey < 0 ? words.size() + lastKey : Math.min(lastKey, words.size() - 1));
                i += keyStep) {
            keys.add(words.get(i));
        }
        long count =
                countPosition > 0 && RedisNumbers.integerOf(words.get(countPosition)) instanceof Long given ? given : 0;
        for (int i = countPosition + 1; count > 0 && i < words.size(); i += Math.max(1, keyStep), count--) {
            keys.add(words.get(i));
        }
        return keys;
    }
}
