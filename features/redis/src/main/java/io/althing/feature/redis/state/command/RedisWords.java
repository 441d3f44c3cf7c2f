package io.althing.feature.redis.state.command;

import io.althing.feature.redis.state.data.CommandException;
import io.althing.feature.redis.state.data.RedisDatabase;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.data.Bytes;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/// A command as a client has sent it: its name at position 0, and then its arguments.
public record RedisWords(List<Bytes> words) {
    /// The maximum number of bytes of a word that an error quotes. No command name or option is
    /// longer.
    private static final int QUOTED_MAX = 128;

    /// The commands of streams with which clients begin. Their error says what to use instead.
    private static final List<String> STREAM_COMMANDS = List.of("xadd", "xread", "xreadgroup", "xgroup");

    public int size() {
        return words.size();
    }

    /// Returns the word at a position.
    ///
    /// @throws CommandException if the command has no word at this position
    public Bytes get(int position) {
        if (position >= words.size()) {
            throw CommandException.syntax();
        }
        return words.get(position);
    }

    /// Returns the command without the argument at a position.
    RedisWords without(int position) {
        var rest = new ArrayList<>(words);
        rest.remove(position);
        return new RedisWords(rest);
    }

    /// Returns whether the word at a position is the first of two options.
    ///
    /// @throws CommandException if it is neither
    boolean isEither(int position, String first, String second) {
        if (!option(position).equals(first) && !option(position).equals(second)) {
            throw CommandException.syntax();
        }
        return option(position).equals(first);
    }

    public List<Bytes> from(int position) {
        return words.subList(position, words.size());
    }

    /// Returns a word as a string with one character for each byte.
    public String text(int position) {
        return new String(get(position).array(), StandardCharsets.ISO_8859_1);
    }

    /// Returns at most the first 128 bytes of a word, for quoting in an error.
    public String quoted(int position) {
        Bytes word = get(position);
        return new String(word.array(), 0, Math.min(word.length(), QUOTED_MAX), StandardCharsets.ISO_8859_1);
    }

    /// Returns a word in lower case, for comparison with command names and options.
    public String option(int position) {
        return quoted(position).toLowerCase(Locale.ROOT);
    }

    public String name() {
        return option(0);
    }

    public long integer(int position) {
        return integer(position, Long.MIN_VALUE, "ERR value is not an integer or out of range");
    }

    /// Parses a word as an integer.
    ///
    /// @param error the error text if the word is not an integer, or is less than `min`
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

    /// Parses an integer whose sign can be reversed.
    long signedCount(int position) {
        if (integer(position) == Long.MIN_VALUE) {
            throw outOfRange(-Long.MAX_VALUE, Long.MAX_VALUE);
        }
        return integer(position);
    }

    private static CommandException outOfRange(long min, long max) {
        return new CommandException("ERR value is out of range, value must between " + min + " and " + max);
    }

    double real(int position) {
        double value = RedisNumbers.realOf(text(position));
        if (Double.isNaN(value)) {
            throw new CommandException(RedisNumbers.NOT_A_FLOAT);
        }
        return value;
    }

    /// Parses the timeout of a blocking command, which is given in seconds.
    /// Returns milliseconds, where 0 means no timeout.
    public long timeoutMillis() {
        int position = name().endsWith("mpop") ? 1 : size() - 1;
        double millis = Math.ceil(RedisNumbers.realOf(text(position)) * 1_000);
        if (Double.isNaN(millis)) {
            throw new CommandException("ERR timeout is not a float or out of range");
        } else if (millis < 0 || millis >= 0x1p63) {
            throw new CommandException(millis < 0 ? "ERR timeout is negative" : "ERR timeout is out of range");
        }
        return (long) millis;
    }

    /// Parses a word as a database number, and checks its range.
    public int database(int position, int featureLevel) {
        long index = integer(position);
        if (index != (int) index && featureLevel >= FeatureLevel.THIRD) {
            throw outOfRange(Integer.MIN_VALUE, Integer.MAX_VALUE);
        }
        if (index < 0 || index >= RedisDatabase.COUNT) {
            throw new CommandException("ERR DB index is out of range");
        }
        return (int) index;
    }

    /// Returns whether the command has the right number of words.
    ///
    /// @param arity the number of words. A negative value is a minimum: -3 means at least 3 words
    public boolean fits(int arity) {
        return arity < 0 ? size() >= -arity : size() == arity;
    }

    /// Checks the number of words of a subcommand, such as `SCRIPT LOAD`, and throws Redis' arity
    /// error if it is wrong.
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
                + (STREAM_COMMANDS.contains(name())
                        ? "- Althing has no streams: use its topics, or keep streams in Redis"
                        : ""));
    }

    /// Returns the error for an unknown subcommand. Like Redis' error, it suggests the subcommand
    /// `HELP`.
    ///
    /// @param known the supported subcommands, which are listed if the client then sends `HELP`
    public CommandException unknownSubcommand(String known) {
        if (option(1).equals("help")) {
            return new CommandException("ERR unknown subcommand '" + quoted(1) + "'. Althing serves " + known + ".");
        }
        return new CommandException(
                "ERR unknown subcommand '" + quoted(1) + "'. Try " + name().toUpperCase(Locale.ROOT) + " HELP.");
    }
}
