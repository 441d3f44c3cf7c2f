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
import static io.althing.feature.redis.state.data.RedisValue.Type.STRING;

import io.althing.feature.redis.state.data.CommandException;
import io.althing.feature.redis.state.data.RedisKey;
import io.althing.feature.redis.state.data.RedisValue;
import io.althing.feature.redis.state.reply.RedisReply;
import io.althing.store.data.Bytes;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The commands for strings and counters.
final class StringCommands {
    private StringCommands() {}

    static List<RedisCommand> all() {
        return List.of(
                ofKey("get", 2, READ, (run, words) -> bulk(textOf(run, run.key(words)))),
                ofKey(
                        "strlen",
                        2,
                        READ,
                        (run, words) -> integer(textOf(run, run.key(words)) instanceof Bytes text ? text.length() : 0)),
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

    private static @Nullable Bytes textOf(RedisExecution run, RedisKey key) {
        return run.database.find(key, STRING) instanceof RedisValue value ? value.text() : null;
    }

    /// The options of `SET` and `GETEX`.
    private static final class Options {
        String condition = "";
        Bytes compared = Bytes.EMPTY;
        String expiry = "";
        int expiryPosition;
        boolean returnsOld;

        Options(RedisWords words, boolean isSet) {
            for (int i = isSet ? 3 : 2; i < words.size(); i++) {
                String option = words.option(i);
                switch (option) {
                    case "nx", "xx" -> condition = once(isSet, condition, option);
                    case "ifeq", "ifne" -> {
                        condition = once(isSet && condition.isEmpty(), condition, option);
                        compared = words.get(++i);
                    }
                    case "get" -> returnsOld = !once(isSet, "", option).isEmpty();
                    case "keepttl" -> expiry = once(isSet, expiry, option);
                    case "persist" -> expiry = once(!isSet, expiry, option);
                    case "ex", "px", "exat", "pxat" -> {
                        expiryPosition = ++i;
                        expiry = once(i < words.size(), expiry, option);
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
        if (!(textOf(run, run.key(words)) instanceof Bytes text) || (start < 0 && start > end)) {
            return bulk(Bytes.EMPTY);
        }
        var window = IndexWindow.of(start, Math.max(end, -text.length()), text.length());
        return bulk(Bytes.wrap(Arrays.copyOfRange(text.array(), window.offset(), window.offset() + window.count())));
    }

    private static RedisReply set(RedisExecution run, RedisWords words) {
        var options = new Options(words, true);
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
        if (isMet && deadline != 0 && ExpiryCommands.isOver(run, deadline)) {
            KeyspaceCommands.delete(run, key);
        } else if (isMet) {
            long expiresAt = old != null && options.expiry.equals("keepttl") ? old.expiresAtMillis() : deadline;
            replace(run, key, old, words.get(2), expiresAt, options.condition.equals("nx"));
        }
        return options.returnsOld ? bulk(old == null ? null : old.text()) : isMet ? OK : NULL;
    }

    private static void replace(
            RedisExecution run,
            RedisKey key,
            @Nullable RedisValue old,
            Bytes text,
            long expiresAtMillis,
            boolean isClaim) {
        if (old != null && old.type() != STRING) {
            run.database.remove(key, old);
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
        }
        return isOnlyNew ? flag(true) : OK;
    }

    private static RedisReply getAll(RedisExecution run, RedisWords words) {
        return array(words.from(1).stream()
                .map(name ->
                        run.database.find(run.database.key(name)) instanceof RedisValue value && value.type() == STRING
                                ? bulk(value.text())
                                : NULL));
    }

    private static RedisReply getAndSet(RedisExecution run, RedisWords words) {
        RedisKey key = run.key(words);
        RedisValue old = run.database.find(key, STRING);
        replace(run, key, old, words.get(2), 0, false);
        return bulk(old == null ? null : old.text());
    }

    private static RedisReply getAndExpire(RedisExecution run, RedisWords words) {
        var options = new Options(words, false);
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
        if (run.database.find(run.key(words)) instanceof RedisValue value && value.type() != STRING) {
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
        RedisValue value = run.findOrNew(key, STRING);
        Bytes more = words.get(2);
        byte[] text = Arrays.copyOf(value.text().array(), value.text().length() + more.length());
        System.arraycopy(more.array(), 0, text, value.text().length(), more.length());
        run.database.put(key, value.withText(Bytes.wrap(text)));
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
        putCounter(run, key, old, RedisNumbers.bytesOf(sum));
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
        putCounter(run, key, old, sum);
        return bulk(sum);
    }

    private static void putCounter(RedisExecution run, RedisKey key, @Nullable RedisValue old, Bytes count) {
        long createdMillis = old == null ? run.workspace().calendarMillis() : old.createdMillis();
        run.database.put(
                key,
                new RedisValue(STRING, count, old == null ? 0 : old.expiresAtMillis(), createdMillis, false, 0, ""));
    }
}
