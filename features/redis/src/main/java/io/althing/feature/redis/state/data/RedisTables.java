package io.althing.feature.redis.state.data;

import io.althing.platform.state.Empty;
import io.althing.platform.state.Slice;
import io.althing.platform.state.Table;
import io.althing.platform.state.Timer;
import io.althing.store.data.Bytes;
import java.util.List;

/// All that the state machine `redis` stores.
public final class RedisTables {

    /// Commands never see an expired key, so its removal can wait for others that expire at about
    /// that time.
    private static final long REMOVAL_PERIOD_MILLIS = 100;

    /// The year 2191. A key that expires later needs no timer.
    private static final long TIMER_MILLIS_MAX = 7_000_000_000_000L;

    public record Expiry(long dueMillis, RedisKey key) implements Timer {}

    /// A field of a hash, or a member of a sorted set.
    public record Part(RedisKey key, Bytes name) {}

    public record Position(RedisKey key, long position) {}

    public record Content(Bytes bytes) {}

    public record Score(double value) {}

    /// @param order a number that sorts like the score
    public record Ranked(RedisKey key, long order, Bytes member) {
        public static long orderOf(double score) {
            long bits = Double.doubleToLongBits(score + 0.0);
            return bits < 0 ? bits ^ Long.MAX_VALUE : bits;
        }

        public double score() {
            return Double.longBitsToDouble(order < 0 ? order ^ Long.MAX_VALUE : order);
        }
    }

    public record Published(Bytes channel, Bytes payload) {}

    /// @param revision at which it was loaded
    public record Script(Bytes source, long revision) {}

    public record ScriptAge(long revision, String sha) {}

    public static final Table<Expiry, Empty> EXPIRIES = Table.ofKeys(2, "expiries", Expiry.class);

    /// Each change of a key puts its row, also a change of an element.
    public static final Table<RedisKey, RedisValue> KEYS =
            Table.of(1, "keys", RedisKey.class, RedisValue.class).indexedBy(EXPIRIES, RedisTables::expiriesOf);

    public static final Table<Part, Content> FIELDS = Table.of(3, "fields", Part.class, Content.class);

    public static final Table<Position, Content> ITEMS = Table.of(4, "items", Position.class, Content.class);

    public static final Table<Ranked, Empty> RANKS = Table.ofKeys(6, "ranks", Ranked.class);

    public static final Table<Part, Score> SCORES = Table.of(5, "scores", Part.class, Score.class)
            .indexedBy(RANKS, (part, score) -> List.of(new Ranked(part.key, Ranked.orderOf(score.value), part.name)));

    /// A row for each group of keys, which is put when one of them is deleted. Its revision tells
    /// `EXEC` whether a watched key that does not exist may have existed in between.
    public static final Table<Integer, Empty> REMOVALS = Table.ofKeys(7, "removals", Integer.class);

    /// The messages of the last operation that has published any, by their number in it. Members
    /// follow the changes of this table, so a message arrives with the other changes of its
    /// operation.
    public static final Table<Integer, Published> MESSAGES = Table.of(8, "messages", Integer.class, Published.class);

    public static final Table<ScriptAge, Empty> SCRIPT_AGES = Table.ofKeys(10, "script-ages", ScriptAge.class);

    /// By the SHA-1 of the source.
    public static final Table<String, Script> SCRIPTS = Table.of(9, "scripts", String.class, Script.class)
            .indexedBy(SCRIPT_AGES, (sha, script) -> List.of(new ScriptAge(script.revision, sha)));

    public static final List<Table<?, ?>> ALL = List.of(KEYS, FIELDS, ITEMS, SCORES, REMOVALS, MESSAGES, SCRIPTS);

    private RedisTables() {}

    private static List<Expiry> expiriesOf(RedisKey key, RedisValue value) {
        long lastMillis = value.expiresAtMillis();
        return lastMillis == 0 || lastMillis > TIMER_MILLIS_MAX
                ? List.of()
                : List.of(new Expiry((lastMillis / REMOVAL_PERIOD_MILLIS + 1) * REMOVAL_PERIOD_MILLIS, key));
    }

    /// Returns the rows of a key's elements.
    public static Slice<?, ?> elementsOf(RedisKey key, RedisValue.Type type) {
        return switch (type) {
            // A string has no row in any of these tables.
            case STRING, HASH -> FIELDS.where(key);
            case LIST -> ITEMS.where(key);
            case ZSET -> SCORES.where(key);
        };
    }
}
