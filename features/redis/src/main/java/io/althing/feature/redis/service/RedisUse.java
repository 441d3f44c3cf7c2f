package io.althing.feature.redis.service;

import io.althing.api.v1.GetRedisKeyRequest;
import io.althing.feature.redis.state.RedisModule;
import io.althing.feature.redis.state.data.RedisKey;
import io.althing.feature.redis.state.data.RedisRights;
import io.althing.feature.redis.state.data.RedisTables;
import io.althing.platform.activity.NameKind;
import io.althing.platform.activity.RequestActivity;
import io.althing.platform.activity.view.FeatureUse;
import io.althing.platform.activity.view.NameRule;
import io.althing.platform.activity.view.SpaceSource;
import io.althing.platform.grpc.ByteStrings;
import java.util.List;

/// Describes Redis' keys and channels for the views of who uses what.
public final class RedisUse implements FeatureUse {
    @Override
    public List<NameRule> rules() {
        return List.of(
                NameRule.of(NameKind.REDIS_KEY, name -> RedisRights.keyOf(RedisRights.KEYS, name)),
                NameRule.of(NameKind.REDIS_CHANNEL, name -> RedisRights.keyOf(RedisRights.CHANNELS, name)));
    }

    /// The rows are sorted by a hash of the name, so no prefix selects a range.
    @Override
    public List<SpaceSource> spaces() {
        List<SpaceSource.Part> parts = List.of(
                SpaceSource.Part.ofAll(RedisTables.KEYS, RedisKey::name),
                SpaceSource.Part.ofAll(RedisTables.FIELDS, field -> field.key().name()),
                SpaceSource.Part.ofAll(RedisTables.ITEMS, item -> item.key().name()),
                SpaceSource.Part.ofAll(
                        RedisTables.MEMBERS, member -> member.key().name()),
                SpaceSource.Part.ofAll(RedisTables.SCORES, score -> score.key().name()),
                SpaceSource.Part.ofAll(RedisTables.RANKS, rank -> rank.key().name()));
        return List.of(new SpaceSource(NameKind.REDIS_KEY, RedisModule.MACHINE.number(), ':', parts, _ -> ""));
    }

    @Override
    public void describe(String method, Object request, RequestActivity activity) {
        if (request instanceof GetRedisKeyRequest get) {
            activity.read(NameKind.REDIS_KEY, ByteStrings.toBytes(get.getName()));
        }
    }
}
