package io.althing.feature.redis.state.lua;

import io.althing.feature.redis.state.reply.RedisReply;

/// Ends a script that does not compile, fails, or reaches a limit. The script cannot catch this
/// exception.
public final class LuaException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /// An error that `pcall` can catch. If the script does not catch it, it becomes a
    /// [LuaException].
    static final class Catchable extends RuntimeException {
        private static final long serialVersionUID = 1L;

        private final Object value;

        Catchable(Object value) {
            super(null, null, false, false);
            this.value = value;
        }

        Object value() {
            return value;
        }
    }

    private final String text;
    private final boolean isLimit;

    LuaException(String text) {
        this(text, false);
    }

    LuaException(String text, boolean isLimit) {
        super(text, null, false, false);
        this.text = text;
        this.isLimit = isLimit;
    }

    /// Returns whether the script was stopped at an arbitrary point because it exceeded its step or
    /// memory limit.
    public boolean isLimit() {
        return isLimit;
    }

    /// Returns the error for the client.
    public RedisReply.Failure reply() {
        return new RedisReply.Failure(ReplyConversion.oneLine(text));
    }
}
