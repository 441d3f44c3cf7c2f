package io.althing.feature.redis.state.lua;

import io.althing.feature.redis.state.reply.RedisReply;

/// Ends a script that is wrong, fails, or reaches a limit. A script cannot catch it.
public final class LuaException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /// An error that `pcall` can catch. It becomes a [LuaException] if the script does not.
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

    /// Returns whether the script was ended for its steps or its memory, at a place that it has not chosen.
    public boolean isLimit() {
        return isLimit;
    }

    /// Returns the error for the client.
    public RedisReply.Failure reply() {
        return new RedisReply.Failure(ReplyConversion.oneLine(text));
    }
}
