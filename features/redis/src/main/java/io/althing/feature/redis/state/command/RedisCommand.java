package io.althing.feature.redis.state.command;

import io.althing.feature.redis.state.reply.RedisReply;
import io.althing.store.data.Bytes;
import java.util.ArrayList;
import java.util.List;

/// A command that the state machine executes.
///
/// @param arity the number of words with the name; if negative, the least number
/// @param lastKey the position of the last key; 0 if there is none, -1 for the last word, -2 for
///     the one before it. The first is at 1
/// @param keyStep the distance between keys
public record RedisCommand(String name, int arity, Effect effect, int lastKey, int keyStep, Handler handler) {
    public enum Effect {
        /// Any member can serve it from its own state.
        READ,
        /// It changes nothing, but needs the time of a log entry.
        TIMED_READ,
        WRITE,
        /// It only frees space, so it is allowed while the store is full.
        REMOVE,
        /// It loads or runs a script.
        SCRIPT;

        public boolean isWrite() {
            return this == WRITE || this == REMOVE;
        }
    }

    public interface Handler {
        /// @throws CommandException before it has changed anything
        RedisReply run(RedisExecution execution, RedisWords words);
    }

    /// Returns a command whose first argument is its only key.
    static RedisCommand ofKey(String name, int arity, Effect effect, Handler handler) {
        return new RedisCommand(name, arity, effect, 1, 1, handler);
    }

    static RedisCommand withoutKey(String name, int arity, Effect effect, Handler handler) {
        return new RedisCommand(name, arity, effect, 0, 0, handler);
    }

    public List<Bytes> keysOf(RedisWords words) {
        var keys = new ArrayList<Bytes>();
        for (int i = 1; i <= (lastKey < 0 ? words.size() + lastKey : lastKey); i += keyStep) {
            keys.add(words.get(i));
        }
        return keys;
    }
}
