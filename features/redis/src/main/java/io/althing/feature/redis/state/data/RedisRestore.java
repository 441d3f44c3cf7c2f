package io.althing.feature.redis.state.data;

import static io.althing.feature.redis.state.data.RedisValue.Type.HASH;
import static io.althing.feature.redis.state.data.RedisValue.Type.PAGED;

import io.althing.platform.state.Row;
import io.althing.platform.state.Table;
import io.althing.platform.state.TeamRestore;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.module.KeyspaceView;
import io.althing.store.module.Workspace;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/// Restores the Redis keys of a team. A claimed key that expires counts as a lock, and so as live.
public final class RedisRestore {

    private static final TeamRestore OF_KEYS = TeamRestore.of()
            .live(RedisTables.KEYS, (_, row) -> isLock(row.value()))
            .rewritten(RedisTables.KEYS, RedisRestore::key)
            .exportedAs(
                    RedisTables.KEYS,
                    (keys, row) -> withTtlEnd(row.value().withFieldExpiries(0, 0), keys.time()::dateOf));

    private RedisRestore() {}

    private static boolean isLock(@Nullable RedisValue value) {
        return value != null && value.isClaimed() && value.expiresAtMillis() != 0;
    }

    /// Converts the end of a time to live. An export has it as a date, which all clusters share.
    private static RedisValue withTtlEnd(RedisValue value, LongUnaryOperator convert) {
        return value.expiresAtMillis() > 0 ? value.withExpiry(convert.applyAsLong(value.expiresAtMillis())) : value;
    }

    private static RedisValue withCurrentFields(Workspace keys, RedisKey key, RedisValue value) {
        return value.type() == HASH && keys.featureLevel() >= FeatureLevel.THIRD
                ? FieldExpiries.withEarliest(keys, key, value)
                : value;
    }

    private static RedisTables.FieldExpiry exported(KeyspaceView keys, RedisTables.FieldExpiry expiry) {
        return expiry.expiresAtMillis() > 0
                ? new RedisTables.FieldExpiry(keys.time().dateOf(expiry.expiresAtMillis()))
                : expiry;
    }

    private static void fieldExpiry(Workspace keys, RedisTables.Part field, RedisTables.@Nullable FieldExpiry wanted) {
        RedisValue hash = RedisTables.KEYS.get(keys, field.key());
        TeamRestore.require(
                wanted == null || (hash != null && !isLock(hash) && RedisTables.FIELDS.contains(keys, field)),
                "the field has expired, or its key is a lock now");
        var expiry = hash == null || wanted == null || wanted.expiresAtMillis() < 0
                ? wanted
                : new RedisTables.FieldExpiry(keys.time().deadlineOf(wanted.expiresAtMillis(), hash.createdMillis()));
        if (!Objects.equals(expiry, RedisTables.FIELD_EXPIRIES.get(keys, field))) {
            TeamRestore.copy(RedisTables.FIELD_EXPIRIES, keys, field, expiry);
            if (hash != null) {
                RedisTables.KEYS.put(keys, field.key(), withCurrentFields(keys, field.key(), hash));
            }
        }
    }

    private static void key(Workspace keys, RedisKey key, @Nullable RedisValue wanted) {
        RedisValue value = wanted == null
                ? null
                : withTtlEnd(
                        withCurrentFields(keys, key, wanted),
                        date -> keys.time().deadlineOf(date, wanted.createdMillis()));
        // A restored key can expire later than its export says, so each round of the restore sends it again.
        if (!keys.time().isSteady() || !Objects.equals(value, RedisTables.KEYS.get(keys, key))) {
            TeamRestore.copy(RedisTables.KEYS, keys, key, value);
        }
        if (wanted == null) {
            keys.runOnAccount(0, () -> Removals.record(keys, key));
        }
    }

    private static <K, V> TeamRestore withElements(
            TeamRestore rules, Table<K, V> table, RedisValue.Type type, Function<K, RedisKey> keyOf) {
        return rules.live(table, (keys, row) -> isLock(RedisTables.KEYS.get(keys, keyOf.apply(row.key()))))
                .rewritten(table, (keys, element, wanted) -> {
                    RedisKey key = keyOf.apply(element);
                    RedisValue value = RedisTables.KEYS.get(keys, key);
                    TeamRestore.require(
                            wanted == null
                                    || value != null
                                            && (value.type() == PAGED ? RedisValue.Type.LIST : value.type()) == type
                                            && !isLock(value),
                            "the key has expired, or is a lock now");
                    TeamRestore.copy(table, keys, element, wanted);
                    // The revision of a key's row must show each change of its elements.
                    if (RedisTables.KEYS.row(keys, key) instanceof Row<RedisKey, RedisValue> row
                            && row.modRevision() != keys.nextRevision()) {
                        RedisTables.KEYS.put(keys, key, row.value());
                    }
                });
    }

    public static TeamRestore rules() {
        var rules = withElements(OF_KEYS, RedisTables.FIELDS, RedisValue.Type.HASH, RedisTables.Part::key);
        rules = withElements(rules, RedisTables.ITEMS, RedisValue.Type.LIST, RedisTables.Position::key);
        rules = withElements(rules, RedisTables.MEMBERS, RedisValue.Type.SET, RedisTables.SetMember::key);
        return withElements(rules, RedisTables.SCORES, RedisValue.Type.ZSET, RedisTables.Part::key)
                .live(
                        RedisTables.FIELD_EXPIRIES,
                        (keys, row) ->
                                isLock(RedisTables.KEYS.get(keys, row.key().key())))
                .rewritten(RedisTables.FIELD_EXPIRIES, RedisRestore::fieldExpiry)
                .exportedAs(RedisTables.FIELD_EXPIRIES, (keys, row) -> exported(keys, row.value()));
    }
}
