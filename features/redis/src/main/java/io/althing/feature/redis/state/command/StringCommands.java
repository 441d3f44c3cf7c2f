package io.althing.feature.redis.state.command;

import static io.althing.feature.redis.state.command.RedisCommand.Effect.READ;
import static io.althing.feature.redis.state.command.RedisCommand.Effect.REMOVE;
import static io.althing.feature.redis.state.command.RedisCommand.Effect.WRITE;
import static io.althing.feature.redis.state.command.RedisCommand.ofKey;
import static io.althing.feature.redis.state.command.RedisReplies.NULL;
import static io.althing.feature.redis.state.command.RedisReplies.OK;
import static io.althing.feature.redis.state.command.RedisReplies.array;
import static io.althing.feature.redis.state.command.RedisReplies.bulk;
import static io.althing.feature.redis.state.command.RedisReplies.flag;
import static io.althing.feature.redis.state.command.RedisReplies.integer;
import static io.althing.feature.redis.state.data.RedisValue.Type.PAGED;
import static io.althing.feature.redis.state.data.RedisValue.Type.STRING;

import io.althing.feature.redis.state.data.CommandException;
import io.althing.feature.redis.state.data.IndexWindow;
import io.althing.feature.redis.state.data.RedisKey;
import io.althing.feature.redis.state.data.RedisValue;
import io.althing.feature.redis.state.data.StringBytes;
import io.althing.feature.redis.state.reply.RedisReply;
import io.althing.store.data.Bytes;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The commands for strings and counters.
final class StringCommands {
    private static final List<String> SET_OPTIONS = List.of("nx", "xx", "ifeq", "ifne", "get", "keepttl");

    /// The longest string of Redis. Our own limits are lower.
    private static final long REDIS_BYTES_MAX = 512 << 20;

    private StringCommands() {}

    static List<RedisCommand> all() {
        return List.of(
                ofKey("get", 2, READ, (run, words) -> bulk(textOf(run, run.key(words)))),
                ofKey(
                        "strlen",
                        2,
                        READ,
                        (run, words) -> integer(run.string(run.key(words)).length())),
                ofKey("getrange", 4, READ, StringCommands::range),
                ofKey("set", -3, WRITE, StringCommands::set),
                ofKey("setnx", 3, WRITE, (run, words) -> setAll(run, words, true)),
                ofKey("setex", 4, WRITE, (run, words) -> setExpiring(run, words, "ex")),
                ofKey("psetex", 4, WRITE, (run, words) -> setExpiring(run, words, "px")),
                ofKey("getset", 3, WRITE, StringCommands::getAndSet),
                ofKey("getex", -2, WRITE, StringCommands::getAndExpire),
                ofKey("getdel", 2, REMOVE, StringCommands::getAndDelete),
                ofKey("delifeq", 3, REMOVE, (run, words) -> deleteIf(run, words, words.get(2), true)),
                ofKey("delex", -2, REMOVE, StringCommands::deleteByCondition),
                ofKey("append", 3, WRITE, StringCommands::append),
                ofKey("incr", 2, WRITE, (run, words) -> increment(run, words, 1)),
                ofKey("decr", 2, WRITE, (run, words) -> increment(run, words, -1)),
                ofKey("incrby", 3, WRITE, (run, words) -> increment(run, words, words.integer(2))),
                ofKey("decrby", 3, WRITE, StringCommands::decrement),
                ofKey("incrbyfloat", 3, WRITE, StringCommands::incrementFloat),
                new RedisCommand("mget", -2, READ, -1, 1, StringCommands::getAll),
                new RedisCommand("mset", -3, WRITE, -1, 2, (run, words) -> setAll(run, words, false)),
                new RedisCommand("msetnx", -3, WRITE, -1, 2, (run, words) -> setAll(run, words, true)));
    }

    static List<RedisCommand> ofThirdLevel() {
        return List.of(
                ofKey("setrange", 4, WRITE, StringCommands::setRange),
                new RedisCommand("msetex", -4, WRITE, 0, 2, StringCommands::setAllExpiring).withCountedKeys(1));
    }

    /// Returns the text of a key, or null if it does not exist or has another type.
    static @Nullable Bytes textIfString(RedisExecution run, RedisKey key) {
        return run.database.find(key) instanceof RedisValue value
                        && value.type().isString()
                ? run.database.textOf(key, value)
                : null;
    }

    private static @Nullable Bytes textOf(RedisExecution run, RedisKey key) {
        return run.database.find(key, STRING) instanceof RedisValue value ? value.text() : null;
    }

    /// The options of `SET` and `GETEX`, and of their relatives for several keys and for fields.
    static final class Options {
        String condition = "";
        String fieldCondition = "";
        Bytes compared = Bytes.EMPTY;
        String expiry = "";
        int expiryPosition;
        boolean returnsOld;

        /// Parses the words from `first` to before `end`.
        ///
        /// @param known the options that the command has besides those that set an expiry
        Options(RedisWords words, int first, int end, List<String> known) {
            for (int i = first; i < end; i++) {
                String option = words.option(i);
                boolean isKnown = known.contains(option);
                switch (option) {
                    case "nx", "xx" -> condition = once(isKnown, condition, option);
                    case "fnx", "fxx" -> fieldCondition = once(isKnown, fieldCondition, option);
                    case "ifeq", "ifne" -> {
                        condition = once(isKnown && condition.isEmpty(), condition, option);
                        compared = words.get(++i);
                    }
                    case "get" -> returnsOld = !once(isKnown, "", option).isEmpty();
                    case "keepttl", "persist" -> expiry = once(isKnown, expiry, option);
                    case "ex", "px", "exat", "pxat" -> {
                        expiryPosition = ++i;
                        expiry = once(i < end, expiry, option);
                    }
                    default -> throw CommandException.syntax();
                }
            }
        }

        private static String once(boolean isAllowed, String earlier, String option) {
            if (!isAllowed || !(earlier.isEmpty() || earlier.equals(option))) {
                throw CommandException.syntax();
            }
            return option;
        }

        /// Returns the expiry time that the options specify, or 0 if they specify none.
        long deadline(RedisExecution run, RedisWords words) {
            return expiryPosition == 0 ? 0 : ExpiryCommands.positiveDeadline(run, words, expiryPosition, expiry);
        }
    }

    /// Implements `GETRANGE`. Unlike for lists, an end index before the first byte is treated as
    /// the first byte.
    private static RedisReply range(RedisExecution run, RedisWords words) {
        long start = words.integer(2);
        long end = words.integer(3);
        StringBytes text = run.string(run.key(words));
        if (start < 0 && start > end) {
            return bulk(Bytes.EMPTY);
        }
        var window = IndexWindow.of(start, Math.max(end, -text.length()), text.length());
        return bulk(text.copy(window.offset(), window.count()));
    }

    private static RedisReply setRange(RedisExecution run, RedisWords words) {
        long offset = words.integer(2);
        if (offset < 0) {
            throw new CommandException("ERR offset is out of range");
        }
        StringBytes string = run.string(run.key(words));
        if (!words.get(3).isEmpty()) {
            if (offset > REDIS_BYTES_MAX - words.get(3).length()) {
                throw new CommandException("ERR string exceeds maximum allowed size (proto-max-bulk-len)");
            }
            string.write(offset, words.get(3).array());
            string.save("setrange");
        }
        return integer(string.length());
    }

    private static RedisReply set(RedisExecution run, RedisWords words) {
        var options = new Options(words, 3, words.size(), SET_OPTIONS);
        long deadline = options.deadline(run, words);
        RedisKey key = run.key(words);
        RedisValue old = options.returnsOld || options.condition.startsWith("if")
                ? run.database.find(key, STRING)
                : run.database.find(key);
        boolean isMet = switch (options.condition) {
            case "nx" -> old == null;
            case "xx" -> old != null;
            case "ifeq" -> old != null && old.text().equals(options.compared);
            case "ifne" -> old == null || !old.text().equals(options.compared);
            default -> true;
        };
        if (isMet) {
            store(run, key, old, words.get(2), options, deadline);
        }
        return options.returnsOld ? bulk(old == null ? null : old.text()) : isMet ? OK : NULL;
    }

    private static void store(
            RedisExecution run, RedisKey key, @Nullable RedisValue old, Bytes text, Options options, long deadline) {
        if (deadline != 0 && ExpiryCommands.isOver(run, deadline)) {
            if (run.database.find(key) instanceof RedisValue value) {
                run.database.expire(key, value);
            }
            return;
        }
        long expiresAt = old != null && options.expiry.equals("keepttl") ? old.expiresAtMillis() : deadline;
        replace(run, key, old, text, expiresAt, options.condition.equals("nx"));
        notifySet(run, key, deadline != 0);
    }

    private static void notifySet(RedisExecution run, RedisKey key, boolean hasNewExpiry) {
        run.database.notify('$', "set", key);
        if (hasNewExpiry) {
            run.database.notify('g', "expire", key);
        }
    }

    private static RedisReply setAllExpiring(RedisExecution run, RedisWords words) {
        String badCount = "ERR invalid numkeys value or out of range";
        long count = words.integer(1, 1, badCount);
        if (count > (words.size() - 2) / 2) {
            throw count > Integer.MAX_VALUE ? new CommandException(badCount) : CommandException.syntax();
        }
        int end = 2 + 2 * (int) count;
        var options = new Options(words, end, words.size(), List.of("nx", "xx", "keepttl"));
        long deadline = options.deadline(run, words);
        for (int i = 2; i < end; i += 2) {
            if (options.condition.equals(run.database.find(run.database.key(words.get(i))) == null ? "xx" : "nx")) {
                return flag(false);
            }
        }
        for (int i = 2; i < end; i += 2) {
            RedisKey key = run.database.key(words.get(i));
            store(run, key, run.database.find(key), words.get(i + 1), options, deadline);
        }
        return flag(true);
    }

    /// Stores a string in the place of the key's old value, without an event.
    static void replace(
            RedisExecution run,
            RedisKey key,
            @Nullable RedisValue old,
            Bytes text,
            long expiresAtMillis,
            boolean isClaim) {
        if (old != null && old.type() != STRING) {
            run.database.removeToOverwrite(key, old);
        } else if (old != null && old.text().equals(text)) {
            // Some libraries renew a lock by setting the same value again, so keep the creation time.
            run.database.put(key, old.withExpiry(expiresAtMillis));
            return;
        }
        boolean isClaimed = isClaim || run.isInScript && RedisNumbers.integerOf(text) == null;
        run.database.put(
                key,
                new RedisValue(
                        STRING,
                        text,
                        expiresAtMillis,
                        run.workspace().calendarMillis(),
                        isClaimed,
                        0,
                        isClaimed ? run.client : ""));
    }

    private static RedisReply setExpiring(RedisExecution run, RedisWords words, String unit) {
        long deadline = ExpiryCommands.positiveDeadline(run, words, 2, unit);
        RedisKey key = run.key(words);
        replace(run, key, run.database.find(key), words.get(3), deadline, false);
        notifySet(run, key, true);
        return OK;
    }

    private static RedisReply setAll(RedisExecution run, RedisWords words, boolean isOnlyNew) {
        if (words.size() % 2 == 0) {
            throw CommandException.arity(words.name());
        }
        for (int i = 1; isOnlyNew && i < words.size(); i += 2) {
            if (run.database.find(run.database.key(words.get(i))) != null) {
                return flag(false);
            }
        }
        for (int i = 1; i < words.size(); i += 2) {
            RedisKey key = run.database.key(words.get(i));
            replace(run, key, run.database.find(key), words.get(i + 1), 0, isOnlyNew);
            notifySet(run, key, false);
        }
        return isOnlyNew ? flag(true) : OK;
    }

    private static RedisReply getAll(RedisExecution run, RedisWords words) {
        return array(words.from(1).stream().map(name -> bulk(textIfString(run, run.database.key(name)))));
    }

    private static RedisReply getAndSet(RedisExecution run, RedisWords words) {
        RedisKey key = run.key(words);
        RedisValue old = run.database.find(key, STRING);
        replace(run, key, old, words.get(2), 0, false);
        notifySet(run, key, false);
        return bulk(old == null ? null : old.text());
    }

    private static RedisReply getAndExpire(RedisExecution run, RedisWords words) {
        var options = new Options(words, 2, words.size(), List.of("persist"));
        long deadline = options.deadline(run, words);
        RedisKey key = run.key(words);
        RedisValue value = run.database.find(key, STRING);
        if (value == null) {
            return NULL;
        }
        if (deadline != 0) {
            ExpiryCommands.expireAt(run, key, value, deadline);
        } else if (options.expiry.equals("persist") && value.expiresAtMillis() != 0) {
            run.database.put(key, value.withExpiry(0));
            run.database.notify('g', "persist", key);
        }
        return bulk(value.text());
    }

    private static RedisReply getAndDelete(RedisExecution run, RedisWords words) {
        RedisKey key = run.key(words);
        Bytes text = textOf(run, key);
        KeyspaceCommands.delete(run, key);
        return bulk(text);
    }

    private static RedisReply deleteByCondition(RedisExecution run, RedisWords words) {
        if (words.size() == 2) {
            return flag(KeyspaceCommands.delete(run, run.key(words)));
        }
        if (words.size() != 4) {
            throw CommandException.arity("delex");
        }
        if (!List.of("ifeq", "ifne").contains(words.option(2))) {
            throw new CommandException("ERR Invalid condition. Use IFEQ or IFNE");
        }
        if (run.database.find(run.key(words)) instanceof RedisValue value
                && !value.type().isString()) {
            throw new CommandException("ERR Key should be of string type if conditions are specified");
        }
        return deleteIf(run, words, words.get(3), words.option(2).equals("ifeq"));
    }

    private static RedisReply deleteIf(RedisExecution run, RedisWords words, Bytes compared, boolean isEqual) {
        RedisKey key = run.key(words);
        Bytes text = textOf(run, key);
        return flag(text != null && text.equals(compared) == isEqual && KeyspaceCommands.delete(run, key));
    }

    private static RedisReply append(RedisExecution run, RedisWords words) {
        RedisKey key = run.key(words);
        Bytes more = words.get(2);
        if (run.isAtThirdLevel() && run.database.findString(key) instanceof RedisValue old && old.type() == PAGED) {
            StringBytes string = run.string(key);
            string.write(string.length(), more.array());
            string.save("append");
            return integer(string.length());
        }
        RedisValue value = run.findOrNew(key, STRING);
        byte[] text = Arrays.copyOf(value.text().array(), value.text().length() + more.length());
        System.arraycopy(more.array(), 0, text, value.text().length(), more.length());
        run.database.changed(key, value.withText(Bytes.wrap(text)), "append");
        return integer(text.length);
    }

    private static RedisReply decrement(RedisExecution run, RedisWords words) {
        if (words.integer(2) == Long.MIN_VALUE) {
            throw new CommandException("ERR decrement would overflow");
        }
        return increment(run, words, -words.integer(2));
    }

    private static RedisReply increment(RedisExecution run, RedisWords words, long by) {
        RedisKey key = run.key(words);
        RedisValue old = run.database.find(key, STRING);
        long before = old == null ? 0 : new RedisWords(List.of(old.text())).integer(0);
        long sum = RedisNumbers.add(RedissonNumbers.beforeIncrement(run, key, before), by);
        putCounter(run, key, old, RedisNumbers.bytesOf(sum), "incrby");
        return integer(sum);
    }

    private static RedisReply incrementFloat(RedisExecution run, RedisWords words) {
        RedisKey key = run.key(words);
        RedisValue old = run.database.find(key, STRING);
        String before = old == null ? "0" : old.text().toString();
        if (Double.isNaN(RedisNumbers.realOf(before)) || Double.isNaN(RedisNumbers.realOf(words.text(2)))) {
            throw new CommandException(RedisNumbers.NOT_A_FLOAT);
        }
        Bytes sum = RedisNumbers.addFloats(before, words.text(2), run.keys().budget());
        putCounter(run, key, old, sum, "incrbyfloat");
        return bulk(sum);
    }

    private static void putCounter(
            RedisExecution run, RedisKey key, @Nullable RedisValue old, Bytes count, String event) {
        long createdMillis = old == null ? run.workspace().calendarMillis() : old.createdMillis();
        run.database.changed(
                key,
                new RedisValue(STRING, count, old == null ? 0 : old.expiresAtMillis(), createdMillis, false, 0, ""),
                event);
    }
}
