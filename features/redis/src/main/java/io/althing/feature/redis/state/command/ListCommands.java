package io.althing.feature.redis.state.command;

import static io.althing.feature.redis.state.command.RedisCommand.Effect.READ;
import static io.althing.feature.redis.state.command.RedisCommand.Effect.REMOVE;
import static io.althing.feature.redis.state.command.RedisCommand.Effect.WRITE;
import static io.althing.feature.redis.state.command.RedisCommand.ofKey;
import static io.althing.feature.redis.state.command.RedisReplies.NULL;
import static io.althing.feature.redis.state.command.RedisReplies.NULL_ARRAY;
import static io.althing.feature.redis.state.command.RedisReplies.OK;
import static io.althing.feature.redis.state.command.RedisReplies.array;
import static io.althing.feature.redis.state.command.RedisReplies.bulk;
import static io.althing.feature.redis.state.command.RedisReplies.integer;
import static io.althing.feature.redis.state.data.RedisTables.ITEMS;
import static io.althing.feature.redis.state.data.RedisValue.Type.LIST;

import io.althing.feature.redis.state.data.CommandException;
import io.althing.feature.redis.state.data.RedisDatabase;
import io.althing.feature.redis.state.data.RedisKey;
import io.althing.feature.redis.state.data.RedisTables.Content;
import io.althing.feature.redis.state.data.RedisTables.Position;
import io.althing.feature.redis.state.data.RedisValue;
import io.althing.feature.redis.state.reply.RedisReply;
import io.althing.store.data.Bytes;
import java.util.ArrayList;
import java.util.List;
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
    private void keep(int offset, int count) {
        ITEMS.where(key).before(key, head + offset).delete(run.workspace(), Integer.MAX_VALUE);
        ITEMS.where(key).from(key, head + offset + count).delete(run.workspace(), Integer.MAX_VALUE);
        head += offset;
        save();
    }

    private void save() {
        run.database.changed(key, (value == null ? run.findOrNew(key, LIST) : value).withHead(head));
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
        save();
        return OK;
    }

    private RedisReply push(boolean isAtHead, boolean mayCreate) {
        if (size > 0 || mayCreate) {
            for (Bytes element : words.from(2)) {
                head -= isAtHead ? 1 : 0;
                write(isAtHead ? 0 : size, element);
                size++;
            }
            save();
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
            list.keep(window.offset(), window.count());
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
            list.keep(isAtHead ? count : 0, list.size - count);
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
        long limit = words.integer(2);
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
            list.keep(0, after.size());
        }
        return integer(removed);
    }
}
