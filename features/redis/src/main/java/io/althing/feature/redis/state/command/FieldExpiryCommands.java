package io.althing.feature.redis.state.command;

import static io.althing.feature.redis.state.command.RedisCommand.Effect.READ;
import static io.althing.feature.redis.state.command.RedisCommand.Effect.REMOVE;
import static io.althing.feature.redis.state.command.RedisCommand.Effect.TIMED_READ;
import static io.althing.feature.redis.state.command.RedisCommand.Effect.WRITE;
import static io.althing.feature.redis.state.command.RedisCommand.ofKey;
import static io.althing.feature.redis.state.command.RedisReplies.array;
import static io.althing.feature.redis.state.command.RedisReplies.bulk;
import static io.althing.feature.redis.state.command.RedisReplies.flag;
import static io.althing.feature.redis.state.command.RedisReplies.integer;
import static io.althing.feature.redis.state.data.RedisTables.FIELDS;
import static io.althing.feature.redis.state.data.RedisValue.Type.HASH;

import io.althing.feature.redis.state.data.CommandException;
import io.althing.feature.redis.state.data.FieldExpiries;
import io.althing.feature.redis.state.data.RedisKey;
import io.althing.feature.redis.state.data.RedisTables.Part;
import io.althing.feature.redis.state.data.RedisValue;
import io.althing.feature.redis.state.reply.RedisReply;
import io.althing.store.data.Bytes;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The commands for the expiries of the fields of a hash. An instance works on one hash.
final class FieldExpiryCommands {
    private static final int NO_FIELD = -2;
    private static final int NO_EXPIRY = -1;
    private static final int DELETED = 2;

    private final RedisExecution run;
    private final RedisKey key;
    private RedisValue hash;

    /// The keyspace events of the changes so far, in their order.
    private final Set<String> events = new LinkedHashSet<>();

    private FieldExpiryCommands(RedisExecution run, RedisWords words) {
        this.run = run;
        this.key = run.key(words);
        this.hash = run.findOrNew(key, HASH);
    }

    static List<RedisCommand> ofThirdLevel() {
        return List.of(
                ofKey("hexpire", -6, WRITE, (run, words) -> expireAll(run, words, "ex")),
                ofKey("hpexpire", -6, WRITE, (run, words) -> expireAll(run, words, "px")),
                ofKey("hexpireat", -6, WRITE, (run, words) -> expireAll(run, words, "exat")),
                ofKey("hpexpireat", -6, WRITE, (run, words) -> expireAll(run, words, "pxat")),
                ofKey("httl", -5, TIMED_READ, (run, words) -> read(run, words, 1_000, true)),
                ofKey("hpttl", -5, TIMED_READ, (run, words) -> read(run, words, 1, true)),
                ofKey("hexpiretime", -5, READ, (run, words) -> read(run, words, 1_000, false)),
                ofKey("hpexpiretime", -5, READ, (run, words) -> read(run, words, 1, false)),
                ofKey("hpersist", -5, WRITE, FieldExpiryCommands::persistAll),
                ofKey("hsetex", -6, WRITE, FieldExpiryCommands::set),
                ofKey("hgetex", -5, WRITE, FieldExpiryCommands::get),
                ofKey("hgetdel", -5, REMOVE, FieldExpiryCommands::getAndDelete));
    }

    /// Returns the position of the word `FIELDS`, or -1 if no such word has a count after it.
    private static int fieldsAt(RedisWords words, int first) {
        for (int i = first; i < words.size() - 1; i++) {
            if (words.option(i).equals("fields")) {
                return i;
            }
        }
        return -1;
    }

    /// Returns the words after `FIELDS count`, and checks the count.
    private static List<Bytes> fields(RedisWords words, int fieldsAt, int wordsPerField) {
        long count = fieldsAt < 0 ? 0 : words.integer(fieldsAt + 1);
        int given = words.size() - fieldsAt - 2;
        if (count <= 0 || count != given / wordsPerField || given % wordsPerField != 0) {
            throw new CommandException(
                    "ERR numfields should be greater than 0 and match the provided number of fields");
        }
        return words.from(fieldsAt + 2);
    }

    private @Nullable Bytes valueOf(Bytes name) {
        return HashCommands.field(run, key, name);
    }

    private long expiryOf(Bytes name) {
        return FieldExpiries.of(run.keys(), hash, new Part(key, name));
    }

    private void delete(Bytes name, String event) {
        FIELDS.delete(run.workspace(), new Part(key, name));
        FieldExpiries.clear(run.workspace(), hash, new Part(key, name));
        events.add(event);
    }

    /// Gives a field an expiry, or deletes it if that is over. Returns the reply of `HEXPIRE`.
    private int expire(Bytes name, long deadline) {
        if (ExpiryCommands.isOver(run, deadline)) {
            delete(name, "hexpired");
            return DELETED;
        }
        hash = FieldExpiries.set(run.workspace(), hash, new Part(key, name), deadline);
        events.add("hexpire");
        return 1;
    }

    /// Removes the expiry of a field. Returns the reply of `HPERSIST`.
    private int persist(Bytes name) {
        if (expiryOf(name) == 0) {
            return valueOf(name) == null ? NO_FIELD : NO_EXPIRY;
        }
        FieldExpiries.clear(run.workspace(), hash, new Part(key, name));
        events.add("hpersist");
        return 1;
    }

    /// Runs an action for each field, records the changes, and returns the replies.
    private RedisReply each(List<Bytes> names, Function<Bytes, RedisReply> action) {
        RedisReply replies = array(names.stream().map(action));
        save();
        return replies;
    }

    private void save() {
        if (!events.isEmpty()) {
            run.database.changed(key, hash, events.toArray(String[]::new));
        }
    }

    private static RedisReply read(RedisExecution run, RedisWords words, long unitMillis, boolean isRemaining) {
        if (words.integer(3) != words.size() - 4) {
            throw CommandException.syntax();
        }
        RedisKey key = run.key(words);
        RedisValue hash = run.database.find(key, HASH);
        return array(words.from(4).stream().map(name -> {
            if (hash == null || !FIELDS.contains(run.keys(), new Part(key, name))) {
                return integer(NO_FIELD);
            }
            long expiry = FieldExpiries.of(run.keys(), hash, new Part(key, name));
            return integer(expiry == 0 ? NO_EXPIRY : ExpiryCommands.shown(run, expiry, unitMillis, isRemaining));
        }));
    }

    private static long deadline(RedisExecution run, RedisWords words, int position, String unit) {
        if (words.integer(position) < 0) {
            throw ExpiryCommands.invalid(words);
        }
        return ExpiryCommands.deadline(run, words, position, unit);
    }

    private static RedisReply expireAll(RedisExecution run, RedisWords words, String unit) {
        int fieldsAt = fieldsAt(words, 3);
        Set<String> conditions = ExpiryCommands.conditions(words, fieldsAt);
        List<Bytes> names = fields(words, fieldsAt, 1);
        long deadline = deadline(run, words, 2, unit);
        var hash = new FieldExpiryCommands(run, words);
        return hash.each(names, name -> {
            if (hash.valueOf(name) == null) {
                return integer(NO_FIELD);
            }
            boolean isMet = ExpiryCommands.areMet(run, conditions, hash.expiryOf(name), deadline);
            return integer(isMet ? hash.expire(name, deadline) : 0);
        });
    }

    private static RedisReply persistAll(RedisExecution run, RedisWords words) {
        List<Bytes> names = fields(words, 2, 1);
        var hash = new FieldExpiryCommands(run, words);
        return hash.each(names, name -> integer(hash.persist(name)));
    }

    private static RedisReply getAndDelete(RedisExecution run, RedisWords words) {
        List<Bytes> names = fields(words, 2, 1);
        var hash = new FieldExpiryCommands(run, words);
        return hash.each(names, name -> {
            Bytes value = hash.valueOf(name);
            if (value != null) {
                hash.delete(name, "hdel");
            }
            return bulk(value);
        });
    }

    private static RedisReply get(RedisExecution run, RedisWords words) {
        int fieldsAt = fieldsAt(words, 2);
        var options = new StringCommands.Options(words, 2, fieldsAt, List.of("persist"));
        List<Bytes> names = fields(words, fieldsAt, 1);
        var hash = new FieldExpiryCommands(run, words);
        long deadline = options.expiryPosition == 0 ? 0 : deadline(run, words, options.expiryPosition, options.expiry);
        return hash.each(names, name -> {
            Bytes value = hash.valueOf(name);
            if (value != null && options.expiryPosition != 0) {
                hash.expire(name, deadline);
            } else if (options.expiry.equals("persist")) {
                hash.persist(name);
            }
            return bulk(value);
        });
    }

    private static RedisReply set(RedisExecution run, RedisWords words) {
        int fieldsAt = fieldsAt(words, 2);
        var options = new StringCommands.Options(words, 2, fieldsAt, List.of("nx", "xx", "fnx", "fxx", "keepttl"));
        List<Bytes> pairs = fields(words, fieldsAt, 2);
        var hash = new FieldExpiryCommands(run, words);
        if (options.condition.equals(run.database.find(hash.key) == null ? "xx" : "nx")) {
            return flag(false);
        }
        long deadline = options.expiryPosition == 0 ? 0 : deadline(run, words, options.expiryPosition, options.expiry);
        for (int i = 0; i < pairs.size(); i += 2) {
            if (options.fieldCondition.equals(hash.valueOf(pairs.get(i)) == null ? "fxx" : "fnx")) {
                return flag(false);
            }
        }
        hash.events.addAll(options.expiryPosition == 0 ? List.of("hset") : List.of("hset", "hexpire"));
        for (int i = 0; i < pairs.size(); i += 2) {
            HashCommands.put(run, hash.key, pairs.get(i), pairs.get(i + 1));
            if (options.expiryPosition != 0) {
                hash.expire(pairs.get(i), deadline);
            } else if (options.expiry.isEmpty()) {
                FieldExpiries.clear(run.workspace(), hash.hash, new Part(hash.key, pairs.get(i)));
            }
        }
        hash.save();
        return flag(true);
    }
}
