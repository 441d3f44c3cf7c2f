package io.althing.feature.redis.state.data;

import io.althing.feature.redis.state.reply.RedisReply;

/// Ends one command with an error reply. As in Redis, the other commands of its transaction keep
/// their effects.
public final class CommandException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /// @param text the error text, which starts with a code such as `ERR`
    public CommandException(String text) {
        super(text, null, false, false);
    }

    public static CommandException syntax() {
        return new CommandException("ERR syntax error");
    }

    public static CommandException wrongType() {
        return new CommandException("WRONGTYPE Operation against a key holding the wrong kind of value");
    }

    public static CommandException arity(String command) {
        return new CommandException("ERR wrong number of arguments for '" + command + "' command");
    }

    public RedisReply reply() {
        return new RedisReply.Failure(String.valueOf(getMessage()));
    }
}
