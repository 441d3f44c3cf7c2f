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
import static io.althing.feature.redis.state.command.RedisReplies.map;
import static io.althing.feature.redis.state.data.RedisTables.FIELDS;
import static io.althing.feature.redis.state.data.RedisTables.SCORES;
import static io.althing.feature.redis.state.data.RedisValue.Type.HASH;
import static io.althing.feature.redis.state.data.RedisValue.Type.ZSET;

import io.althing.feature.redis.state.data.CommandException;
import io.althing.feature.redis.state.data.FieldExpiries;
import io.althing.feature.redis.state.data.RedisDatabase;
import io.althing.feature.redis.state.data.RedisKey;
import io.althing.feature.redis.state.data.RedisTables.Content;
import io.althing.feature.redis.state.data.RedisTables.Part;
import io.althing.feature.redis.state.data.RedisValue;
import io.althing.feature.redis.state.reply.RedisReply;
import io.althing.platform.state.Row;
import io.althing.platform.state.Table;
import io.althing.store.data.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The commands for hashes. The fields of a hash are listed in the byte order of their names.
final class HashCommands {
    private static final int RANDOM_STEPS = 10;

    private HashCommands() {}

    static List<RedisCommand> all() {
        return List.of(
                ofKey("hget", 3, READ, (run, words) -> bulk(field(run, words))),
                ofKey("hexists", 3, READ, (run, words) -> flag(field(run, words) != null)),
                ofKey(
                        "hstrlen",
                        3,
                        READ,
                        (run, words) -> integer(field(run, words) instanceof Bytes text ? text.length() : 0)),
                ofKey("hmget", -3, READ, HashCommands::getSome),
                ofKey(
                        "hlen",
                        2,
                        READ,
                        (run, words) ->
                                integer(FIELDS.where(run.key(words, HASH)).count(run.keys()))),
                ofKey(
                        "hkeys",
                        2,
                        READ,
                        (run, words) ->
                                array(rows(run, words).map(row -> bulk(row.key().name())))),
                ofKey(
                        "hvals",
                        2,
                        READ,
                        (run, words) -> array(
                                rows(run, words).map(row -> bulk(row.value().bytes())))),
                ofKey("hgetall", 2, READ, HashCommands::getAll),
                ofKey("hscan", -3, READ, HashCommands::scan),
                ofKey("hset", -4, WRITE, (run, words) -> integer(set(run, words))),
                ofKey("hmset", -4, WRITE, HashCommands::setWithoutCount),
                ofKey("hsetnx", 4, WRITE, (run, words) -> integer(field(run, words) == null ? set(run, words) : 0)),
                ofKey("hincrby", 4, WRITE, HashCommands::increment),
                ofKey("hincrbyfloat", 4, WRITE, HashCommands::incrementFloat),
                ofKey("hdel", -3, REMOVE, (run, words) -> deleteParts(run, words, HASH, FIELDS)));
    }

    static List<RedisCommand> ofThirdLevel() {
        return List.of(
                ofKey(
                        "hrandfield",
                        -2,
                        READ,
                        (run, words) -> random(run, words, HASH, FIELDS, content -> bulk(content.bytes()))),
                ofKey(
                        "zrandmember",
                        -2,
                        READ,
                        (run, words) -> random(run, words, ZSET, SCORES, score -> new RedisReply.Real(score.value()))));
    }

    /// Returns random fields of a hash, or random members of a sorted set.
    ///
    /// @param valueOf returns the value that follows the name of an element in the reply
    private static <V> RedisReply random(
            RedisExecution run,
            RedisWords words,
            RedisValue.Type type,
            Table<Part, V> table,
            Function<V, RedisReply> valueOf) {
        long count = words.size() > 2 ? words.signedCount(2) : 1;
        boolean hasValues = words.size() == 4 && words.option(3).equals(type == HASH ? "withvalues" : "withscores");
        if (words.size() > 3 && !hasValues) {
            throw CommandException.syntax();
        }
        if (hasValues && Math.abs(count) > Long.MAX_VALUE / 2) {
            throw new CommandException("ERR value is out of range");
        }
        List<Row<Part, V>> rows =
                table.where(run.key(words, type)).scan(run.keys()).toList();
        long wanted = count < 0 && !rows.isEmpty() ? -count : Math.min(Math.abs(count), rows.size());
        RedisDatabase.requireAtMost(wanted, RedisDatabase.ELEMENTS_MAX, "random elements in a reply");
        run.step(wanted * RANDOM_STEPS);
        var replies = new ArrayList<RedisReply>();
        for (int position : run.randomPositions(rows.size(), wanted, count < 0)) {
            Bytes name = rows.get(position).key().name();
            run.keys().budget().read(name.length());
            replies.add(bulk(name));
            if (hasValues) {
                replies.add(valueOf.apply(rows.get(position).value()));
            }
        }
        if (words.size() == 2) {
            return replies.isEmpty() ? NULL : replies.getFirst();
        }
        return hasValues ? new RedisReply.Pairs(replies) : array(replies.stream());
    }

    private static @Nullable Bytes field(RedisExecution run, RedisWords words) {
        return field(run, run.key(words, HASH), words.get(2));
    }

    static @Nullable Bytes field(RedisExecution run, RedisKey key, Bytes name) {
        return FIELDS.get(run.keys(), new Part(key, name)) instanceof Content content ? content.bytes() : null;
    }

    private static Stream<Row<Part, Content>> rows(RedisExecution run, RedisWords words) {
        return FIELDS.where(run.key(words, HASH)).rows(run.keys(), Integer.MAX_VALUE).stream();
    }

    private static RedisReply getSome(RedisExecution run, RedisWords words) {
        RedisKey key = run.key(words, HASH);
        return array(words.from(2).stream().map(name -> bulk(field(run, key, name))));
    }

    private static RedisReply getAll(RedisExecution run, RedisWords words) {
        return map(rows(run, words)
                .flatMap(row ->
                        Stream.of(bulk(row.key().name()), bulk(row.value().bytes()))));
    }

    private static RedisReply scan(RedisExecution run, RedisWords words) {
        return ScanOptions.scanElements(run, words, HASH, FIELDS, content -> bulk(content.bytes()));
    }

    private static RedisReply setWithoutCount(RedisExecution run, RedisWords words) {
        set(run, words);
        return OK;
    }

    /// Sets the fields that the command lists, and returns how many of them are new.
    private static int set(RedisExecution run, RedisWords words) {
        if (words.size() % 2 != 0) {
            throw CommandException.arity(words.name());
        }
        RedisKey key = run.key(words);
        RedisValue value = run.findOrNew(key, HASH);
        int added = 0;
        for (int i = 2; i < words.size(); i += 2) {
            added += FIELDS.contains(run.keys(), new Part(key, words.get(i))) ? 0 : 1;
            put(run, key, words.get(i), words.get(i + 1));
            FieldExpiries.clear(run.workspace(), value, new Part(key, words.get(i)));
        }
        run.database.changed(key, value, "hset");
        return added;
    }

    static void put(RedisExecution run, RedisKey key, Bytes name, Bytes text) {
        RedisDatabase.requireAtMost(name.length(), RedisDatabase.NAME_BYTES_MAX, "bytes in the name of a field");
        RedisDatabase.requireAtMost(text.length(), RedisDatabase.STRING_BYTES_MAX, "bytes in a field");
        FIELDS.put(run.workspace(), new Part(key, name), new Content(text));
        run.database.requireSpaceFor(new Part(key, name), HASH);
    }

    private static RedisReply increment(RedisExecution run, RedisWords words) {
        long by = words.integer(3);
        RedisKey key = run.key(words);
        RedisValue value = run.findOrNew(key, HASH);
        long old = field(run, key, words.get(2)) instanceof Bytes text
                ? new RedisWords(List.of(text)).integer(0, Long.MIN_VALUE, "ERR hash value is not an integer")
                : 0;
        long sum = RedisNumbers.add(old, by);
        put(run, key, words.get(2), RedisNumbers.bytesOf(sum));
        run.database.changed(key, value, "hincrby");
        return integer(sum);
    }

    private static RedisReply incrementFloat(RedisExecution run, RedisWords words) {
        if (Double.isInfinite(words.real(3))) {
            throw new CommandException("ERR value is NaN or Infinity");
        }
        RedisKey key = run.key(words);
        RedisValue value = run.findOrNew(key, HASH);
        String old = field(run, key, words.get(2)) instanceof Bytes text ? text.toString() : "0";
        if (Double.isNaN(RedisNumbers.realOf(old))) {
            throw new CommandException("ERR hash value is not a float");
        }
        Bytes sum = RedisNumbers.addFloats(old, words.text(3), run.keys().budget());
        put(run, key, words.get(2), sum);
        run.database.changed(key, value, "hincrbyfloat");
        return bulk(sum);
    }

    /// Deletes the hash fields or sorted-set members that the command names after its key.
    static RedisReply deleteParts(RedisExecution run, RedisWords words, RedisValue.Type type, Table<Part, ?> table) {
        RedisKey key = run.key(words);
        RedisValue value = run.findOrNew(key, type);
        int deleted = 0;
        for (Bytes name : words.from(2)) {
            if (table.contains(run.keys(), new Part(key, name))) {
                table.delete(run.workspace(), new Part(key, name));
                FieldExpiries.clear(run.workspace(), value, new Part(key, name));
                deleted++;
            }
        }
        if (deleted > 0) {
            run.database.changed(key, value, type == HASH ? "hdel" : "zrem");
        }
        return integer(deleted);
    }
}
