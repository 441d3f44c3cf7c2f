package io.althing.feature.redis.state.data;

import static io.althing.feature.redis.state.data.RedisValue.Type.HASH;
import static io.althing.feature.redis.state.data.RedisValue.Type.LIST;
import static io.althing.feature.redis.state.data.RedisValue.Type.PAGED;
import static io.althing.feature.redis.state.data.RedisValue.Type.SET;
import static io.althing.feature.redis.state.data.RedisValue.Type.STRING;
import static io.althing.feature.redis.state.data.RedisValue.Type.ZSET;

import io.althing.platform.encoding.Since;
import io.althing.platform.state.Empty;
import io.althing.platform.state.Retention;
import io.althing.platform.state.Slice;
import io.althing.platform.state.Table;
import io.althing.platform.state.Timer;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.data.Bytes;
import java.util.List;
import java.util.stream.Stream;

/// Defines all tables of the state machine `redis`, with their key and value types.
public final class RedisTables {

    /// Expiry timers are rounded up to a multiple of this period, so that keys are removed in
    /// batches. The delay is invisible, because commands never see an expired key.
    public static final long REMOVAL_PERIOD_MILLIS = 100;

    /// A time in the year 2191. A key that expires later gets no timer.
    private static final long TIMER_MILLIS_MAX = 7_000_000_000_000L;

    public record Expiry(long dueMillis, RedisKey key) implements Timer {}

    /// A field of a hash, or a member of a sorted set.
    public record Part(RedisKey key, Bytes name) {}

    /// A member of a set.
    ///
    /// @param bucket the hash of the member's name, computed like [RedisKey#bucket]
    public record SetMember(RedisKey key, int bucket, Bytes name) {}

    public record Position(RedisKey key, long position) {}

    public record Content(Bytes bytes) {}

    public record Score(double value) {}

    /// An entry of the index that sorts the members of a sorted set by score.
    ///
    /// @param order the score, encoded as a number with the same sort order
    public record Ranked(RedisKey key, long order, Bytes member) {
        public static long orderOf(double score) {
            long bits = Double.doubleToLongBits(score + 0.0);
            return bits < 0 ? bits ^ Long.MAX_VALUE : bits;
        }

        public double score() {
            return Double.longBitsToDouble(order < 0 ? order ^ Long.MAX_VALUE : order);
        }
    }

    /// One published message, or some keyspace notifications with an empty channel and payload.
    public record Published(
            Bytes channel, Bytes payload, @Since(3) List<Notification> notifications) {
        public Published(Bytes channel, Bytes payload) {
            this(channel, payload, List.of());
        }
    }

    /// An event of a key, such as `expired`, and the kinds of channels that announce it.
    public record Notification(int database, Bytes key, String event, boolean isKeyspace, boolean isKeyevent) {}

    /// @param team the name of a team, or [Notifications#SHARED]
    public record Owner(String team) {}

    /// A value of `notify-keyspace-events`.
    public record EventFlags(String flags) {}

    /// @param expiresAtMillis in the form that [Expiries] describes
    public record FieldExpiry(long expiresAtMillis) {}

    /// An entry of the index that sorts the fields of a hash by their expiry.
    public record ExpiringField(RedisKey key, long expiresAtMillis, Bytes name) {}

    /// A stored Lua script.
    ///
    /// @param revision the revision at which the script was loaded
    public record Script(Bytes source, long revision) {}

    public record ScriptAge(long revision, String sha) {}

    /// How far [FirstLevelExpiries] has come.
    ///
    /// @param lastRevision the last revision whose timers are from feature level 1
    /// @param next the first timer that is not examined yet
    public record Conversion(long lastRevision, Expiry next) {}

    public static final Table<Expiry, Empty> EXPIRIES = Table.ofKeys(2, "expiries", Expiry.class);

    static final Table<RedisKey, Empty> UNLOCK_MARKERS = Table.ofKeys(20, "unlock markers", RedisKey.class);

    /// One row for each key. Every change of a key rewrites this row, even a change of an element,
    /// so its revision is that of the key's last change.
    public static final Table<RedisKey, RedisValue> KEYS = Table.of(1, "keys", RedisKey.class, RedisValue.class)
            .indexedBy(EXPIRIES, RedisTables::expiriesOf)
            .indexedBy(UNLOCK_MARKERS, (key, _) -> key.isUnlockMarker() ? List.of(key) : List.of())
            .retention(Retention.ownedByUsers("A user deletes the key, or the key expires."));

    public static final Table<Part, Content> FIELDS = Table.of(3, "fields", Part.class, Content.class)
            .retention(Retention.ownedByUsers("A user deletes the key, or the key expires."));

    public static final Table<Position, Content> ITEMS = Table.of(4, "items", Position.class, Content.class)
            .retention(Retention.ownedByUsers("A user deletes the key, or the key expires."));

    public static final Table<SetMember, Empty> MEMBERS = Table.ofKeys(11, "members", SetMember.class)
            .retention(Retention.ownedByUsers("A user deletes the key, or the key expires."));

    public static final Table<Ranked, Empty> RANKS = Table.ofKeys(6, "ranks", Ranked.class);

    public static final Table<Part, Score> SCORES = Table.of(5, "scores", Part.class, Score.class)
            .indexedBy(RANKS, (part, score) -> List.of(new Ranked(part.key, Ranked.orderOf(score.value), part.name)))
            .retention(Retention.ownedByUsers("A user deletes the key, or the key expires."));

    /// One row for each group of keys, which is rewritten when a key of the group is deleted. From
    /// its revision, `EXEC` learns whether a watched key that does not exist may have been created
    /// and deleted meanwhile.
    public static final Table<Integer, Empty> REMOVALS = Table.ofKeys(7, "removals", Integer.class)
            .retention(Retention.limitedTo(Removals.GROUPS, "Keys share the rows by their hash.")
                    .harmlessBecause(
                            "At worst, a transaction that watches a missing key is aborted, and its client tries"
                                    + " again."));

    /// A group of the keys of one team.
    public record TeamGroup(String team, int group) {}

    /// Works like [#REMOVALS] for the keys of teams. With shared groups, a team could learn from an
    /// aborted transaction that another team has deleted a key, and could abort that team's
    /// transactions.
    public static final Table<TeamGroup, Empty> TEAM_REMOVALS = Table.ofKeys(13, "team-removals", TeamGroup.class)
            .since(FeatureLevel.THIRD)
            .retention(Retention.ownedByUsers("The keys of a team share at most 1,024 rows by their hash.")
                    .harmlessBecause(
                            "At worst, a transaction that watches a missing key of the same team is aborted, and its"
                                    + " client tries again."));

    /// The messages of the latest operation that has published any, numbered within that operation.
    /// Members watch this table, so they see a message together with the other changes of its
    /// operation.
    public static final Table<Integer, Published> MESSAGES = Table.of(8, "messages", Integer.class, Published.class)
            .retention(Retention.automatic("The next command that publishes replaces all rows."));

    public static final Table<ScriptAge, Empty> SCRIPT_AGES = Table.ofKeys(10, "script-ages", ScriptAge.class);

    /// The stored scripts, by the SHA-1 of their source.
    public static final Table<String, Script> SCRIPTS = Table.of(9, "scripts", String.class, Script.class)
            .indexedBy(SCRIPT_AGES, (sha, script) -> List.of(new ScriptAge(script.revision, sha)))
            .retention(Retention.automatic("A new script replaces the oldest of 1,000 scripts.")
                    .harmlessBecause("A client gets `NOSCRIPT`, and loads its script again."));

    public static final Table<Integer, Conversion> CONVERSION = Table.of(
                    12, "conversion", Integer.class, Conversion.class)
            .since(FeatureLevel.THIRD)
            .retention(
                    Retention.automatic("Its one row is removed when the expiries of feature level 1 are converted."));

    static final Table<ExpiringField, Empty> FIELD_ORDER =
            Table.ofKeys(15, "field-order", ExpiringField.class).since(FeatureLevel.THIRD);

    public static final Table<Part, FieldExpiry> FIELD_EXPIRIES = Table.of(
                    14, "field-expiries", Part.class, FieldExpiry.class)
            .since(FeatureLevel.THIRD)
            .indexedBy(
                    FIELD_ORDER,
                    (field, expiry) -> List.of(new ExpiringField(field.key, expiry.expiresAtMillis, field.name)))
            .retention(Retention.ownedByUsers("A user deletes the field, or the field expires."));

    public static final Table<Owner, EventFlags> NOTIFICATIONS = Table.of(
                    16, "notifications", Owner.class, EventFlags.class)
            .since(FeatureLevel.THIRD)
            .retention(Retention.ownedByUsers("A user turns notifications off. Each team has at most one row."));

    public static final List<Table<?, ?>> ALL = List.of(
            KEYS,
            FIELDS,
            ITEMS,
            SCORES,
            REMOVALS,
            MESSAGES,
            SCRIPTS,
            MEMBERS,
            CONVERSION,
            TEAM_REMOVALS,
            FIELD_EXPIRIES,
            NOTIFICATIONS);

    private RedisTables() {}

    private static List<Expiry> expiriesOf(RedisKey key, RedisValue value) {
        return value.hasExpiringFields()
                ? Stream.of(value.expiresAtMillis(), value.firstFieldTtl(), value.firstFieldDate())
                        .flatMap(expiry -> timerOf(key, expiry).stream())
                        .distinct()
                        .toList()
                : timerOf(key, value.expiresAtMillis());
    }

    private static List<Expiry> timerOf(RedisKey key, long expiry) {
        long origin = expiry < 0 ? Expiries.DATES : 0;
        long lastMillis = expiry - origin;
        return lastMillis == 0 || lastMillis > TIMER_MILLIS_MAX
                ? List.of()
                : List.of(new Expiry(origin + (lastMillis / REMOVAL_PERIOD_MILLIS + 1) * REMOVAL_PERIOD_MILLIS, key));
    }

    /// Returns the rows of a key's elements.
    public static Slice<?, ?> elementsOf(RedisKey key, RedisValue.Type type) {
        return switch (type) {
            // A string has no row in any of these tables.
            case STRING, HASH -> FIELDS.where(key);
            case LIST, PAGED -> ITEMS.where(key);
            case SET -> MEMBERS.where(key);
            case ZSET -> SCORES.where(key);
        };
    }
}
