package io.althing.feature.redis.state.command;

import static io.althing.feature.redis.state.command.RedisCommand.Effect.READ;
import static io.althing.feature.redis.state.command.RedisCommand.Effect.REMOVE;
import static io.althing.feature.redis.state.command.RedisCommand.Effect.WRITE;
import static io.althing.feature.redis.state.command.RedisCommand.ofKey;
import static io.althing.feature.redis.state.command.RedisCommand.withoutKey;
import static io.althing.feature.redis.state.command.RedisReplies.NULL;
import static io.althing.feature.redis.state.command.RedisReplies.NULL_ARRAY;
import static io.althing.feature.redis.state.command.RedisReplies.OK;
import static io.althing.feature.redis.state.command.RedisReplies.array;
import static io.althing.feature.redis.state.command.RedisReplies.bulk;
import static io.althing.feature.redis.state.command.RedisReplies.integer;
import static io.althing.feature.redis.state.data.RedisTables.ITEMS;
import static io.althing.feature.redis.state.data.RedisValue.Type.LIST;

import io.althing.feature.redis.state.data.CommandException;
import io.althing.feature.redis.state.data.IndexWindow;
import io.althing.feature.redis.state.data.RedisDatabase;
import io.althing.feature.redis.state.data.RedisKey;
import io.althing.feature.redis.state.data.RedisTables.Content;
import io.althing.feature.redis.state.data.RedisTables.Position;
import io.althing.feature.redis.state.data.RedisValue;
import io.althing.feature.redis.state.reply.RedisReply;
import io.althing.store.data.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The commands for lists. An instance works on one list, whose elements are stored at consecutive
/// positions starting at `head`.
final class ListCommands {
    private final RedisExecution run;
    private final RedisWords words;
    private final RedisKey key;
    private final @Nullable RedisValue value;
    private long head;
    private int size;

    private ListCommands(RedisExecution run, RedisWords words) {
        this.run = run;
        this.words = words;
        this.key = run.key(words);
        this.value = run.database.find(key, LIST);
        this.head = value == null ? 0 : value.head();
        this.size = ITEMS.where(key).count(run.keys());
    }

    static List<RedisCommand> all() {
        return List.of(
                ofKey("llen", 2, READ, (run, words) -> integer(new ListCommands(run, words).size)),
                ofKey("lindex", 3, READ, (run, words) -> new ListCommands(run, words).get()),
                ofKey("lrange", 4, READ, ListCommands::range),
                ofKey("lpush", -3, WRITE, (run, words) -> new ListCommands(run, words).push(true, true)),
                ofKey("rpush", -3, WRITE, (run, words) -> new ListCommands(run, words).push(false, true)),
                ofKey("lpushx", -3, WRITE, (run, words) -> new ListCommands(run, words).push(true, false)),
                ofKey("rpushx", -3, WRITE, (run, words) -> new ListCommands(run, words).push(false, false)),
                ofKey("lset", 4, WRITE, (run, words) -> new ListCommands(run, words).set()),
                ofKey("lpop", -2, REMOVE, (run, words) -> pop(run, words, true)),
                ofKey("rpop", -2, REMOVE, (run, words) -> pop(run, words, false)),
                new RedisCommand("blpop", -3, REMOVE, -2, 1, (run, words) -> popFirst(run, words, "lpop")),
                new RedisCommand("brpop", -3, REMOVE, -2, 1, (run, words) -> popFirst(run, words, "rpop")),
                ofKey("lrem", 4, REMOVE, ListCommands::remove),
                ofKey("ltrim", 4, REMOVE, ListCommands::trim));
    }

    static List<RedisCommand> ofThirdLevel() {
        return List.of(
                ofKey("linsert", 5, WRITE, ListCommands::insert),
                ofKey("lpos", -3, READ, ListCommands::positions),
                new RedisCommand("lmove", 5, WRITE, 2, 1, ListCommands::move),
                new RedisCommand("blmove", 6, WRITE, 2, 1, ListCommands::move),
                new RedisCommand("rpoplpush", 3, WRITE, 2, 1, ListCommands::move),
                new RedisCommand("brpoplpush", 4, WRITE, 2, 1, ListCommands::move),
                withoutKey("lmpop", -4, REMOVE, ListCommands::popMany).withCountedKeys(1),
                withoutKey("blmpop", -5, REMOVE, ListCommands::popMany).withCountedKeys(2));
    }

    private List<Bytes> read(int offset, int count) {
        return count == 0
                ? List.of()
                : ITEMS.where(key).from(key, head + offset).values(run.keys(), count).stream()
                        .map(Content::bytes)
                        .toList();
    }

    private void write(int offset, Bytes element) {
        RedisDatabase.requireAtMost(element.length(), RedisDatabase.STRING_BYTES_MAX, "bytes in an element");
        ITEMS.put(run.workspace(), new Position(key, head + offset), new Content(element));
    }

    /// Keeps `count` elements from `offset` on, deletes all others, and records the change.
    private void keep(int offset, int count, String event) {
        ITEMS.where(key).before(key, head + offset).delete(run.workspace(), Integer.MAX_VALUE);
        ITEMS.where(key).from(key, head + offset + count).delete(run.workspace(), Integer.MAX_VALUE);
        head += offset;
        save(event);
    }

    private void save(String event) {
        run.database.changed(key, (value == null ? run.findOrNew(key, LIST) : value).withHead(head), event);
    }

    /// Resolves the index argument of the command to an offset in the list. Returns -1 if it is out
    /// of range.
    private int offset() {
        long index = words.integer(2);
        return index < -size || index >= size ? -1 : (int) (index < 0 ? index + size : index);
    }

    private RedisReply get() {
        return size == 0 || offset() < 0 ? NULL : bulk(read(offset(), 1).getFirst());
    }

    private RedisReply set() {
        if (size == 0 || offset() < 0) {
            throw new CommandException(size == 0 ? "ERR no such key" : "ERR index out of range");
        }
        write(offset(), words.get(3));
        save("lset");
        return OK;
    }

    private RedisReply push(boolean isAtHead, boolean mayCreate) {
        if (size > 0 || mayCreate) {
            for (Bytes element : words.from(2)) {
                head -= isAtHead ? 1 : 0;
                write(isAtHead ? 0 : size, element);
                size++;
            }
            save(isAtHead ? "lpush" : "rpush");
        }
        return integer(size);
    }

    private static RedisReply range(RedisExecution run, RedisWords words) {
        long start = words.integer(2);
        long stop = words.integer(3);
        var list = new ListCommands(run, words);
        var window = IndexWindow.of(start, stop, list.size);
        return array(list.read(window.offset(), window.count()).stream().map(RedisReplies::bulk));
    }

    private static RedisReply trim(RedisExecution run, RedisWords words) {
        long start = words.integer(2);
        long stop = words.integer(3);
        var list = new ListCommands(run, words);
        var window = IndexWindow.of(start, stop, list.size);
        if (list.size > 0) {
            list.keep(window.offset(), window.count(), "ltrim");
        }
        return OK;
    }

    private static RedisReply pop(RedisExecution run, RedisWords words, boolean isAtHead) {
        if (words.size() > 3) {
            throw CommandException.arity(words.name());
        }
        boolean hasCount = words.size() == 3;
        long wanted = hasCount ? words.count(2) : 1;
        var list = new ListCommands(run, words);
        if (list.size == 0) {
            return hasCount ? NULL_ARRAY : NULL;
        }
        int count = (int) Math.min(wanted, list.size);
        List<Bytes> taken = isAtHead
                ? list.read(0, count)
                : list.read(list.size - count, count).reversed();
        if (count > 0) {
            list.keep(isAtHead ? count : 0, list.size - count, isAtHead ? "lpop" : "rpop");
        }
        return hasCount ? array(taken.stream().map(RedisReplies::bulk)) : bulk(taken.getFirst());
    }

    /// Implements `BLPOP` and `BRPOP` by popping from the first list that exists. It never blocks,
    /// just as these commands do not block inside a Redis transaction.
    private static RedisReply popFirst(RedisExecution run, RedisWords words, String command) {
        words.timeoutMillis();
        for (Bytes name : words.words().subList(1, words.size() - 1)) {
            RedisReply element = pop(run, new RedisWords(List.of(Bytes.utf8(command), name)), command.equals("lpop"));
            if (!element.equals(NULL)) {
                return array(bulk(name), element);
            }
        }
        return NULL_ARRAY;
    }

    private static RedisReply remove(RedisExecution run, RedisWords words) {
        long limit = run.isAtThirdLevel() ? words.signedCount(2) : words.integer(2);
        var list = new ListCommands(run, words);
        List<Bytes> before = list.read(0, list.size);
        var kept = new ArrayList<Bytes>();
        int removed = 0;
        for (Bytes element : limit < 0 ? before.reversed() : before) {
            if (element.equals(words.get(3)) && (limit == 0 || removed != (limit < 0 ? -limit : limit))) {
                removed++;
            } else {
                kept.add(element);
            }
        }
        if (removed > 0) {
            List<Bytes> after = limit < 0 ? kept.reversed() : kept;
            for (int i = 0; i < after.size(); i++) {
                if (!after.get(i).equals(before.get(i))) {
                    list.write(i, after.get(i));
                }
            }
            list.keep(0, after.size(), "lrem");
        }
        return integer(removed);
    }

    /// Implements `LINSERT`. It moves the elements on the shorter side of the new one.
    private static RedisReply insert(RedisExecution run, RedisWords words) {
        boolean isAfter = words.isEither(2, "after", "before");
        var list = new ListCommands(run, words);
        var elements = new ArrayList<>(list.read(0, list.size));
        int pivot = elements.indexOf(words.get(3));
        if (pivot < 0) {
            return integer(list.size == 0 ? 0 : -1);
        }
        int offset = pivot + (isAfter ? 1 : 0);
        elements.add(offset, words.get(4));
        boolean isNearHead = offset < list.size / 2;
        list.head -= isNearHead ? 1 : 0;
        for (int i = isNearHead ? 0 : offset; i <= (isNearHead ? offset : list.size); i++) {
            list.write(i, elements.get(i));
        }
        list.save("linsert");
        return integer(elements.size());
    }

    private static RedisReply positions(RedisExecution run, RedisWords words) {
        long rank = 1;
        long count = -1;
        long examinedMax = 0;
        for (int i = 3; i < words.size(); i += 2) {
            switch (words.option(i)) {
                case "rank" -> rank = words.signedCount(i + 1);
                case "count" -> count = words.integer(i + 1, 0, "ERR COUNT can't be negative");
                case "maxlen" -> examinedMax = words.integer(i + 1, 0, "ERR MAXLEN can't be negative");
                default -> throw CommandException.syntax();
            }
            if (rank == 0) {
                throw new CommandException("ERR RANK can't be zero: use 1 to start from the first match, 2 from the"
                        + " second ... or use negative to start from the end of the list");
            }
        }
        var list = new ListCommands(run, words);
        int examined = (int) (examinedMax == 0 ? list.size : Math.min(examinedMax, list.size));
        int first = rank < 0 ? list.size - examined : 0;
        List<Bytes> elements = list.read(first, examined);
        List<RedisReply> matches = IntStream.range(0, examined)
                .filter(i -> elements.get(i).equals(words.get(2)))
                .mapToObj(i -> integer(first + (long) i))
                .toList();
        Stream<RedisReply> found =
                (rank < 0 ? matches.reversed() : matches).stream().skip(Math.abs(rank) - 1);
        return count < 0 ? found.findFirst().orElse(NULL) : array(count == 0 ? found : found.limit(count));
    }

    /// Implements `LMOVE`, `RPOPLPUSH` and their blocking forms. It never blocks.
    private static RedisReply move(RedisExecution run, RedisWords words) {
        boolean hasSides = words.name().endsWith("lmove");
        boolean isFromHead = hasSides && words.isEither(3, "left", "right");
        boolean isToHead = !hasSides || words.isEither(4, "left", "right");
        if (words.name().startsWith("b")) {
            words.timeoutMillis();
        }
        var source = new ListCommands(run, words);
        if (source.size == 0) {
            return NULL;
        }
        Bytes element = source.read(isFromHead ? 0 : source.size - 1, 1).getFirst();
        // Push first, so that a list that is rotated is never empty and keeps its expiry.
        new ListCommands(run, new RedisWords(List.of(words.get(0), words.get(2), element))).push(isToHead, true);
        var rest = new ListCommands(run, words);
        rest.keep(isFromHead ? 1 : 0, rest.size - 1, isFromHead ? "lpop" : "rpop");
        return bulk(element);
    }

    /// Implements `LMPOP` and `BLMPOP`. It never blocks.
    private static RedisReply popMany(RedisExecution run, RedisWords words) {
        return popFromFirst(words, "left", "right", (single, isAtHead) -> pop(run, single, isAtHead));
    }

    /// Parses a command in the form of `LMPOP`, and pops from the first of its keys that exists.
    ///
    /// @param pop gets the words `NAME KEY COUNT`, and whether the command has the side `first`. It
    ///     returns a null array if the key does not exist
    static RedisReply popFromFirst(
            RedisWords given, String first, String second, BiFunction<RedisWords, Boolean, RedisReply> pop) {
        boolean isBlocking = given.name().startsWith("b");
        RedisWords words = isBlocking ? given.without(1) : given;
        long keys = words.integer(1, 1, "ERR numkeys should be greater than 0");
        int side = 2 + (int) Math.min(keys, words.size());
        boolean isFirst = words.isEither(side, first, second);
        long count = 1;
        if (side + 1 < words.size() && words.option(side + 1).equals("count")) {
            count = words.integer(side + 2, 1, "ERR count should be greater than 0");
            words = words.without(side + 1).without(side + 1);
        }
        if (side + 1 < words.size()) {
            throw CommandException.syntax();
        }
        if (isBlocking) {
            given.timeoutMillis();
        }
        for (Bytes name : words.words().subList(2, side)) {
            RedisReply popped =
                    pop.apply(new RedisWords(List.of(words.get(0), name, RedisNumbers.bytesOf(count))), isFirst);
            if (!popped.equals(NULL_ARRAY)) {
                return array(bulk(name), popped);
            }
        }
        return NULL_ARRAY;
    }
}
