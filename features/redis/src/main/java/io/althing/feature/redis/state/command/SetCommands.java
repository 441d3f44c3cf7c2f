package io.althing.feature.redis.state.command;

import static io.althing.feature.redis.state.command.RedisCommand.Effect.READ;
import static io.althing.feature.redis.state.command.RedisCommand.Effect.REMOVE;
import static io.althing.feature.redis.state.command.RedisCommand.Effect.WRITE;
import static io.althing.feature.redis.state.command.RedisCommand.ofKey;
import static io.althing.feature.redis.state.command.RedisReplies.array;
import static io.althing.feature.redis.state.command.RedisReplies.bulk;
import static io.althing.feature.redis.state.command.RedisReplies.flag;
import static io.althing.feature.redis.state.command.RedisReplies.integer;
import static io.althing.feature.redis.state.data.RedisTables.MEMBERS;
import static io.althing.feature.redis.state.data.RedisValue.Type.SET;

import io.althing.feature.redis.state.data.CommandException;
import io.althing.feature.redis.state.data.RedisDatabase;
import io.althing.feature.redis.state.data.RedisKey;
import io.althing.feature.redis.state.data.RedisTables.Part;
import io.althing.feature.redis.state.data.RedisTables.SetMember;
import io.althing.feature.redis.state.data.RedisValue;
import io.althing.feature.redis.state.reply.RedisReply;
import io.althing.platform.state.Slice;
import io.althing.store.data.Bytes;
import java.util.ArrayList;
import java.util.List;

/// The commands for the members of one set. Members are stored in the order of their hashes, so the
/// cursor of `SSCAN` is a number, and a random member can be found without reading the whole set.
final class SetCommands {
    /// The smallest page of `SSCAN`. Redis, too, returns a set of this size in one page.
    private static final int PAGE_MIN = 128;

    private static final int MEMBER_STEPS = 10;

    /// About how many members can be listed for the cost of finding one member by its position.
    private static final int SEARCH_COST = 64;

    private SetCommands() {}

    static List<RedisCommand> all() {
        return List.of(
                ofKey("sadd", -3, WRITE, (run, words) -> integer(add(run, run.key(words), words.from(2), "sadd"))),
                ofKey("srem", -3, REMOVE, (run, words) -> integer(remove(run, run.key(words), words.from(2), "srem"))),
                ofKey("scard", 2, READ, (run, words) -> integer(size(run, run.key(words, SET)))),
                ofKey("sismember", 3, READ, (run, words) -> flag(contains(run, run.key(words, SET), words.get(2)))),
                ofKey("smismember", -3, READ, SetCommands::containsEach),
                ofKey("smembers", 2, READ, (run, words) -> setOf(members(run, run.key(words, SET)))),
                ofKey("sscan", -3, READ, SetCommands::scan),
                ofKey("srandmember", -2, READ, SetCommands::randomMembers),
                ofKey("spop", -2, REMOVE, SetCommands::pop),
                new RedisCommand("smove", 4, WRITE, 2, 1, SetCommands::move));
    }

    private static SetMember member(RedisExecution run, RedisKey key, Bytes name) {
        return new SetMember(key, run.database.key(name).bucket(), name);
    }

    static int size(RedisExecution run, RedisKey key) {
        return MEMBERS.where(key).count(run.keys());
    }

    static boolean contains(RedisExecution run, RedisKey key, Bytes name) {
        return MEMBERS.contains(run.keys(), member(run, key, name));
    }

    static List<Bytes> members(RedisExecution run, RedisKey key) {
        return list(run, MEMBERS.where(key), Long.MAX_VALUE).stream()
                .map(SetMember::name)
                .toList();
    }

    /// Returns up to `limit` members, and charges the budget for each before the next is copied.
    private static List<SetMember> list(RedisExecution run, Slice<SetMember, ?> members, long limit) {
        var found = new ArrayList<SetMember>();
        members.scan(run.keys()).limit(limit).forEach(row -> {
            SetMember member = row.key();
            found.add(member);
            run.step(MEMBER_STEPS);
            run.keys()
                    .budget()
                    .read((long) member.key().name().length() + member.name().length());
        });
        return found;
    }

    static RedisReply setOf(List<Bytes> names) {
        return new RedisReply.SetOf(names.stream().map(RedisReplies::bulk).toList());
    }

    /// Adds members to a set, and returns how many of them are new.
    static int add(RedisExecution run, RedisKey key, List<Bytes> names, String event) {
        RedisValue value = run.findOrNew(key, SET);
        int added = 0;
        for (Bytes name : names) {
            RedisDatabase.requireAtMost(name.length(), RedisDatabase.NAME_BYTES_MAX, "bytes in a member");
            SetMember member = member(run, key, name);
            if (!MEMBERS.contains(run.keys(), member)) {
                MEMBERS.add(run.workspace(), member);
                run.database.requireSpaceFor(new Part(key, name), SET);
                added++;
            }
        }
        if (added > 0) {
            run.database.changed(key, value, event);
        }
        return added;
    }

    /// Removes members from a set, and returns how many of them it contained.
    private static int remove(RedisExecution run, RedisKey key, List<Bytes> names, String event) {
        RedisValue value = run.findOrNew(key, SET);
        int removed = 0;
        for (Bytes name : names) {
            SetMember member = member(run, key, name);
            if (MEMBERS.contains(run.keys(), member)) {
                MEMBERS.delete(run.workspace(), member);
                removed++;
            }
        }
        if (removed > 0) {
            run.database.changed(key, value, event);
        }
        return removed;
    }

    private static RedisReply containsEach(RedisExecution run, RedisWords words) {
        RedisKey key = run.key(words, SET);
        return array(words.from(2).stream().map(name -> flag(contains(run, key, name))));
    }

    private static RedisReply move(RedisExecution run, RedisWords words) {
        RedisKey from = run.key(words);
        RedisKey to = run.database.key(words.get(2));
        if (run.database.find(from, SET) == null) {
            return flag(false);
        }
        run.database.find(to, SET);
        boolean isMember = contains(run, from, words.get(3));
        if (isMember && !from.equals(to)) {
            remove(run, from, words.from(3), "srem");
            add(run, to, words.from(3), "sadd");
        }
        return flag(isMember);
    }

    private static RedisReply scan(RedisExecution run, RedisWords words) {
        int cursor = ScanOptions.cursor(words, 2);
        RedisKey key = run.key(words, SET);
        if (size(run, key) == 0) {
            return array(RedisReplies.text("0"), array());
        }
        var options = ScanOptions.of(words, 3, false);
        var rest = MEMBERS.where(key).from(key, cursor);
        List<SetMember> found = list(run, rest, Math.max(options.count(), PAGE_MIN));
        int next = 0;
        if (!found.isEmpty()) {
            // A page contains all members with the same hash, because the cursor cannot point between them.
            SetMember last = found.getLast();
            found.addAll(list(run, MEMBERS.where(key, last.bucket()).after(last), Long.MAX_VALUE));
            next = rest.after(key, last.bucket()).isEmpty(run.keys()) ? 0 : last.bucket() + 1;
        }
        return array(
                bulk(RedisNumbers.bytesOf(next)),
                array(found.stream()
                        .map(SetMember::name)
                        .filter(name -> options.matches(run, name))
                        .map(RedisReplies::bulk)));
    }

    private static RedisReply pop(RedisExecution run, RedisWords words) {
        if (words.size() > 3) {
            throw CommandException.syntax();
        }
        long count = words.size() == 3 ? words.count(2) : 1;
        RedisKey key = run.key(words, SET);
        List<Bytes> chosen = choose(run, key, count, false);
        remove(run, key, chosen, "spop");
        return words.size() == 3 ? setOf(chosen) : bulk(chosen.isEmpty() ? null : chosen.getFirst());
    }

    private static RedisReply randomMembers(RedisExecution run, RedisWords words) {
        if (words.size() > 3) {
            throw CommandException.syntax();
        }
        long count = words.size() < 3 ? 1 : run.isAtThirdLevel() ? words.signedCount(2) : words.integer(2);
        RedisKey key = run.key(words, SET);
        if (count < 0 && (!run.isAtThirdLevel() || size(run, key) > 0)) {
            RedisDatabase.requireAtMost(
                    -Math.max(count, -Long.MAX_VALUE), RedisDatabase.ELEMENTS_MAX, "random members in a reply");
        }
        List<Bytes> chosen = choose(run, key, Math.abs(count), count < 0);
        return words.size() == 3
                ? array(chosen.stream().map(RedisReplies::bulk))
                : bulk(chosen.isEmpty() ? null : chosen.getFirst());
    }

    /// Returns random members of a set. Each member has the same chance.
    ///
    /// @param mayRepeat whether a member may be chosen several times. If not, the result has at
    ///     most as many members as the set
    private static List<Bytes> choose(RedisExecution run, RedisKey key, long count, boolean mayRepeat) {
        int size = size(run, key);
        long wanted = mayRepeat && size > 0 ? count : Math.min(count, size);
        run.step(wanted * MEMBER_STEPS);
        List<Bytes> all = wanted * SEARCH_COST >= size ? members(run, key) : List.of();
        return run.randomPositions(size, wanted, mayRepeat).stream()
                .map(position -> all.isEmpty() ? memberAt(run, key, position) : all.get(position))
                .toList();
    }

    /// Finds the member at a position with a binary search over the hashes.
    private static Bytes memberAt(RedisExecution run, RedisKey key, int position) {
        int bucket = 0;
        int before = 0;
        for (int bit = 1 << (RedisKey.BUCKET_BITS - 1); bit > 0; bit >>= 1) {
            int count = MEMBERS.where(key).before(key, bucket | bit).count(run.keys());
            if (count <= position) {
                bucket |= bit;
                before = count;
            }
        }
        return list(run, MEMBERS.where(key, bucket), position - before + 1L)
                .getLast()
                .name();
    }
}
