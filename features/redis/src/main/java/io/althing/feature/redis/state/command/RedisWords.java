package io.althing.feature.redis.state.command;

import io.althing.feature.redis.state.data.CommandException;
import io.althing.feature.redis.state.data.RedisDatabase;
import io.althing.store.data.Bytes;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;

/// A command as a client has sent it: its name at position 0, and then its arguments.
public record RedisWords(List<Bytes> words) {
    /// No name or option is longer, and errors quote no more.
    private static final int QUOTED_MAX = 128;

    /// What the users of a cache or a queue send first. Their error says why the command is unknown.
    private static final List<String> OF_OTHER_USES = List.of(
            "sadd srem smembers sismember scard xadd xread xreadgroup xgroup pfadd setbit getbit geoadd save bgsave"
                    .split(" ", -1));

    public int size() {
        return words.size();
    }

    /// @throws CommandException if the command ends before this position
    public Bytes get(int position) {
        if (position >= words.size()) {
            throw CommandException.syntax();
        }
        return words.get(position);
    }

    public List<Bytes> from(int position) {
        return words.subList(position, words.size());
    }

    /// Returns a word with one character for each byte.
    public String text(int position) {
        return new String(get(position).array(), StandardCharsets.ISO_8859_1);
    }

    /// Returns the beginning of a word, for an error.
    public String quoted(int position) {
        Bytes word = get(position);
        return new String(word.array(), 0, Math.min(word.length(), QUOTED_MAX), StandardCharsets.ISO_8859_1);
    }

    /// Returns a name or an option in lower case.
    public String option(int position) {
        return quoted(position).toLowerCase(Locale.ROOT);
    }

    public String name() {
        return option(0);
    }

    public long integer(int position) {
        return integer(position, Long.MIN_VALUE, "ERR value is not an integer or out of range");
    }

    /// @param error for a word that is no integer, or less than `min`
    public long integer(int position, long min, String error) {
        Long value = RedisNumbers.integerOf(get(position));
        if (value == null || value < min) {
            throw new CommandException(error);
        }
        return value;
    }

    long count(int position) {
        return integer(position, 0, "ERR value is out of range, must be positive");
    }

    double real(int position) {
        double value = RedisNumbers.realOf(text(position));
        if (Double.isNaN(value)) {
            throw new CommandException(RedisNumbers.NOT_A_FLOAT);
        }
        return value;
    }

    /// Returns the last word of a blocking command, which is in seconds; 0 for no limit.
    public long timeoutMillis() {
        double millis = Math.ceil(RedisNumbers.realOf(text(size() - 1)) * 1_000);
        if (Double.isNaN(millis)) {
            throw new CommandException("ERR timeout is not a float or out of range");
        } else if (millis < 0 || millis >= 0x1p63) {
            throw new CommandException(millis < 0 ? "ERR timeout is negative" : "ERR timeout is out of range");
        }
        return (long) millis;
    }

    /// Returns the number of a database.
    public int database(int position) {
        long index = integer(position);
        if (index < 0 || index >= RedisDatabase.COUNT) {
            throw new CommandException("ERR DB index is out of range");
        }
        return (int) index;
    }

    /// @param arity the number of words; if negative, the least number
    public boolean fits(int arity) {
        return arity < 0 ? size() >= -arity : size() == arity;
    }

    /// Requires a number of words for the subcommand at position 1.
    public void requireForSubcommand(int arity) {
        if (!fits(arity)) {
            throw CommandException.arity(name() + "|" + option(1));
        }
    }

    public CommandException unknownCommand() {
        var arguments = new StringBuilder();
        for (int i = 1; i < size() && arguments.length() < QUOTED_MAX; i++) {
            String word = quoted(i);
            int length = Math.min(word.length(), QUOTED_MAX - arguments.length());
            arguments.append('\'').append(word, 0, length).append("' ");
        }
        return new CommandException("ERR unknown command '" + quoted(0) + "', with args beginning with: " + arguments
                + (OF_OTHER_USES.contains(name())
                        ? "- Althing serves Redis' locks and counters, and is no cache: keep other data in Redis"
                        : ""));
    }

    /// @param known the subcommands, for a client that follows the advice of Redis' error
    public CommandException unknownSubcommand(String known) {
        if (option(1).equals("help")) {
            return new CommandException("ERR unknown subcommand '" + quoted(1) + "'. Althing serves " + known + ".");
        }
        return new CommandException(
                "ERR unknown subcommand '" + quoted(1) + "'. Try " + name().toUpperCase(Locale.ROOT) + " HELP.");
    }
}
