package io.althing.feature.redis.state.command;

import static io.althing.feature.redis.state.command.RedisCommand.Effect.READ;
import static io.althing.feature.redis.state.command.RedisCommand.Effect.REMOVE;
import static io.althing.feature.redis.state.command.RedisCommand.Effect.WRITE;
import static io.althing.feature.redis.state.command.RedisCommand.ofKey;
import static io.althing.feature.redis.state.command.RedisCommand.withoutKey;
import static io.althing.feature.redis.state.command.RedisReplies.NULL;
import static io.althing.feature.redis.state.command.RedisReplies.OK;
import static io.althing.feature.redis.state.command.RedisReplies.array;
import static io.althing.feature.redis.state.command.RedisReplies.bulk;
import static io.althing.feature.redis.state.command.RedisReplies.flag;
import static io.althing.feature.redis.state.command.RedisReplies.integer;
import static io.althing.feature.redis.state.data.RedisTables.FIELDS;
import static io.althing.feature.redis.state.data.RedisTables.KEYS;

import io.althing.feature.redis.state.data.CommandException;
import io.althing.feature.redis.state.data.Notifications;
import io.althing.feature.redis.state.data.RedisGlob;
import io.althing.feature.redis.state.data.RedisKey;
import io.althing.feature.redis.state.data.RedisRights;
import io.althing.feature.redis.state.data.RedisTables;
import io.althing.feature.redis.state.data.RedisTables.Content;
import io.althing.feature.redis.state.data.RedisTables.Part;
import io.althing.feature.redis.state.data.RedisValue;
import io.althing.feature.redis.state.data.SubscriberCount;
import io.althing.feature.redis.state.reply.RedisReply;
import io.althing.platform.state.Row;
import io.althing.platform.state.Slice;
import io.althing.store.data.Bytes;
import io.althing.store.data.Limit;
import java.util.ArrayList;
import java.util.List;

/// The commands for keys of any type and for whole databases, and other commands that scripts and
/// transactions may use, such as `PUBLISH` and `PING`.
final class KeyspaceCommands {
    @Limit(of = "keys that one SCAN examines", per = Limit.Per.REQUEST, beyond = "its cursor continues")
    private static final int SCAN_COUNT_MAX = 10_000;

    private static final int ROUGH_CURSOR_BITS = 0xFFF;

    private static final int DEFAULT_SAMPLES = 5;

    /// About what the row of an element takes besides its name and its content.
    private static final int ELEMENT_BYTES = 32;

    private KeyspaceCommands() {}

    static List<RedisCommand> all() {
        return List.of(
                new RedisCommand("del", -2, REMOVE, -1, 1, KeyspaceCommands::deleteAll),
                new RedisCommand("unlink", -2, REMOVE, -1, 1, KeyspaceCommands::deleteAll),
                new RedisCommand("exists", -2, READ, -1, 1, KeyspaceCommands::countExisting),
                new RedisCommand("touch", -2, READ, -1, 1, KeyspaceCommands::countExisting),
                ofKey("type", 2, READ, KeyspaceCommands::type),
                ofKey("althing.revision", -2, READ, KeyspaceCommands::revision),
                withoutKey("keys", 2, READ, KeyspaceCommands::keys),
                withoutKey("scan", -2, READ, KeyspaceCommands::scan),
                withoutKey("dbsize", 1, READ, (run, _) -> size(run)),
                withoutKey("flushdb", -1, REMOVE, (run, words) -> flush(run, words, KEYS.where(run.database.index()))),
                withoutKey("flushall", -1, REMOVE, (run, words) -> flush(run, words, KEYS.all())),
                withoutKey("publish", 3, WRITE, KeyspaceCommands::publish),
                withoutKey("select", 2, READ, KeyspaceCommands::select),
                withoutKey("echo", 2, READ, (_, words) -> bulk(words.get(1))),
                withoutKey("unwatch", 1, READ, (_, _) -> OK),
                withoutKey("ping", -1, READ, (_, words) -> ping(words)));
    }

    static List<RedisCommand> ofThirdLevel() {
        return List.of(
                withoutKey("randomkey", 1, READ, (run, _) -> randomKey(run)),
                new RedisCommand("memory", -2, READ, 2, 1, KeyspaceCommands::memory).withFirstKey(2),
                withoutKey("althing.events", 2, WRITE, KeyspaceCommands::setEvents));
    }

    /// Implements `ALTHING.EVENTS flags`, which is how `CONFIG SET notify-keyspace-events` reaches
    /// the log. Applications add the flags that they need when they start, so any user who may
    /// write can do that. Removing a flag could break other applications, and so needs all keys of
    /// its owner.
    private static RedisReply setEvents(RedisExecution run, RedisWords words) {
        String flags = Notifications.parse(words.quoted(1));
        String owner = Notifications.ownerOf(run.workspace().team());
        String prefix = owner.equals(Notifications.SHARED) ? "" : owner + ":";
        String old = Notifications.flagsOf(run.keys(), owner);
        if (old.chars().anyMatch(flag -> flags.indexOf(flag) < 0) && !run.rights.allowsKeys(prefix, true)) {
            throw RedisExecution.denied("the events of others", "WRITE", "the prefix " + RedisRights.KEYS + prefix);
        }
        if (!flags.equals(old)) {
            if (run.rights.ranges().stream().noneMatch(RedisRights.Granted::isWritable)) {
                throw RedisExecution.denied("events", "WRITE", "some key that begins with " + RedisRights.KEYS);
            }
            run.database.notifications().setFlags(owner, flags);
        }
        return OK;
    }

    private static RedisReply randomKey(RedisExecution run) {
        run.requireAllKeys(false);
        int index = run.database.index();
        int bucket = run.nextRandom(1 << RedisKey.BUCKET_BITS);
        for (var keys : List.of(KEYS.where(index).from(index, bucket), KEYS.where(index))) {
            // Each attempt finds a key, or removes one that has expired.
            while (keys.first(run.keys()) instanceof Row<RedisKey, RedisValue> row) {
                if (run.database.find(row.key()) != null) {
                    return bulk(row.key().name());
                }
            }
        }
        return NULL;
    }

    /// Implements `MEMORY USAGE`. Like Redis, it estimates the size from the first elements.
    private static RedisReply memory(RedisExecution run, RedisWords words) {
        if (!words.option(1).equals("usage")) {
            throw words.unknownSubcommand("USAGE");
        }
        words.requireForSubcommand(-3);
        if (words.size() > 3 && (words.size() != 5 || !words.option(3).equals("samples") || words.integer(4) < 0)) {
            throw CommandException.syntax();
        }
        RedisKey key = run.database.key(words.get(2));
        if (!(run.database.find(key) instanceof RedisValue value)) {
            return NULL;
        }
        long samples = words.size() == 3 ? DEFAULT_SAMPLES : words.integer(4);
        var elements = RedisTables.elementsOf(key, value.type());
        double average = elements
                .rows(run.keys(), samples == 0 ? Integer.MAX_VALUE : (int) Math.min(samples, Integer.MAX_VALUE))
                .stream()
                .mapToInt(KeyspaceCommands::sizeOf)
                .average()
                .orElse(0);
        return integer(
                (long) key.name().length() + value.text().length() + (long) (average * elements.count(run.keys())));
    }

    private static int sizeOf(Row<?, ?> element) {
        Bytes name = switch (element.key()) {
            case Part part -> part.name();
            case RedisTables.SetMember member -> member.name();
            default -> Bytes.EMPTY;
        };
        return ELEMENT_BYTES
                + name.length()
                + (element.value() instanceof Content content ? content.bytes().length() : 0);
    }

    /// Removes the key in which a command stores its result, and returns whether there is anything
    /// to store.
    static boolean prepareStore(RedisExecution run, RedisKey key, int size) {
        if (size == 0) {
            delete(run, key);
        } else if (run.database.find(key) instanceof RedisValue old) {
            run.database.removeToOverwrite(key, old);
        }
        return size > 0;
    }

    private static RedisReply ping(RedisWords words) {
        if (words.size() > 2) {
            throw CommandException.arity("ping");
        }
        return words.size() == 1 ? new RedisReply.Status("PONG") : bulk(words.get(1));
    }

    private static RedisReply select(RedisExecution run, RedisWords words) {
        run.database.select(words.database(1, run.keys().featureLevel()));
        return OK;
    }

    /// Publishes a message, and counts its receivers among the subscribers that the operation
    /// lists.
    private static RedisReply publish(RedisExecution run, RedisWords words) {
        if (!run.rights.allows(RedisRights.CHANNELS, words.get(1), true)) {
            throw RedisExecution.denied("a channel", "WRITE", RedisRights.CHANNELS + "NAME");
        }
        run.database.publish(words.get(1), words.get(2));
        run.step(run.subscribers.size());
        long receivers = 0;
        for (SubscriberCount each : run.subscribers) {
            boolean isMatch = each.isPattern()
                    ? RedisGlob.matches(each.name(), words.get(1), run::step)
                    : each.name().equals(words.get(1));
            receivers += isMatch ? each.count() : 0;
        }
        return integer(receivers);
    }

    /// Deletes a key, and returns whether it existed.
    static boolean delete(RedisExecution run, RedisKey key) {
        RedisValue value = run.database.find(key);
        if (value != null) {
            run.database.delete(key, value);
        }
        return value != null;
    }

    private static RedisReply deleteAll(RedisExecution run, RedisWords words) {
        long deleted = 0;
        for (int i = 1; i < words.size(); i++) {
            deleted += delete(run, run.database.key(words.get(i))) ? 1 : 0;
        }
        if (deleted > 0 && run.isInScript) {
            run.database.noteRelease();
        }
        return integer(deleted);
    }

    private static RedisReply countExisting(RedisExecution run, RedisWords words) {
        return integer(words.from(1).stream()
                .filter(name -> run.database.find(run.database.key(name)) != null)
                .count());
    }

    private static RedisReply type(RedisExecution run, RedisWords words) {
        return new RedisReply.Status(
                run.database.find(run.key(words)) instanceof RedisValue value
                        ? value.type().label()
                        : "none");
    }

    /// Implements `ALTHING.REVISION key [holder]`, which returns the revision of the key's last
    /// change for use as a fencing token. If a holder is given, the reply is null unless the string
    /// equals the holder or the hash has it as a field. A client that has lost its lock must not
    /// get its successor's token.
    private static RedisReply revision(RedisExecution run, RedisWords words) {
        if (words.size() > 3) {
            throw CommandException.arity(words.name());
        }
        RedisKey key = run.key(words);
        RedisValue value = run.database.find(key);
        boolean isHeld = value != null
                && (words.size() == 2
                        || (value.type() == RedisValue.Type.STRING
                                ? value.text().equals(words.get(2))
                                : FIELDS.contains(run.keys(), new RedisTables.Part(key, words.get(2)))));
        return isHeld ? integer(run.database.revisionOf(key, false)) : NULL;
    }

    private static RedisReply size(RedisExecution run) {
        run.requireAllKeys(false);
        return integer(KEYS.where(run.database.index()).count(run.keys()));
    }

    private static RedisReply flush(RedisExecution run, RedisWords words, Slice<RedisKey, RedisValue> keys) {
        requireFlushMode(words, 1);
        run.requireAllKeys(true);
        keys.rows(run.keys(), Integer.MAX_VALUE).forEach(row -> run.database.remove(row.key(), row.value()));
        return OK;
    }

    private static void requireFlushMode(RedisWords words, int position) {
        if (words.size() > position + 1
                || words.size() > position && !List.of("sync", "async").contains(words.option(position))) {
            throw CommandException.syntax();
        }
    }

    private static RedisReply keys(RedisExecution run, RedisWords words) {
        var all = list(run, KEYS.where(run.database.index()), Long.MAX_VALUE);
        return namesOf(run, all, new ScanOptions(words.get(1), 0, ""));
    }

    private static RedisReply scan(RedisExecution run, RedisWords words) {
        int cursor = ScanOptions.cursor(words, 1);
        var options = ScanOptions.of(words, 2, true);
        int index = run.database.index();
        var rest = KEYS.where(index).from(index, cursor);
        // A cursor is the hash of a name, which leaks information. So a user who may not read all keys gets only
        // few, coarse cursors.
        boolean seesAll = run.rights.allowsAllKeys(false);
        List<RedisKey> found = list(run, rest, seesAll ? Math.min(options.count(), SCAN_COUNT_MAX) : SCAN_COUNT_MAX);
        int next = 0;
        if (!found.isEmpty()) {
            int last = found.getLast().bucket() | (seesAll ? 0 : ROUGH_CURSOR_BITS);
            found = list(run, rest.through(index, last), Long.MAX_VALUE);
            next = rest.after(index, last).isEmpty(run.keys()) ? 0 : last + 1;
        }
        return array(bulk(RedisNumbers.bytesOf(next)), namesOf(run, found, options));
    }

    /// Returns up to `limit` keys, and charges the budget for each name before the next is copied.
    /// The table itself charges only for the search.
    private static List<RedisKey> list(RedisExecution run, Slice<RedisKey, RedisValue> keys, long limit) {
        var found = new ArrayList<RedisKey>();
        keys.scan(run.keys()).limit(limit).forEach(row -> {
            found.add(row.key());
            run.keys().budget().read(found.getLast().name().length());
        });
        return found;
    }

    private static RedisReply namesOf(RedisExecution run, List<RedisKey> keys, ScanOptions options) {
        run.step((long) keys.size() * run.rights.ranges().size());
        return array(keys.stream()
                .filter(key ->
                        run.rights.allows(RedisRights.KEYS, key.name(), false) && options.matches(run, key.name()))
                .filter(key -> run.database.find(key) instanceof RedisValue value
                        && (options.type().isEmpty()
                                || options.type().equals(value.type().label())))
                .map(key -> bulk(key.name())));
    }
}
