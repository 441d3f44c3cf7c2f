package io.althing.feature.redis;

import io.althing.feature.redis.service.RedisKeysService;
import io.althing.feature.redis.service.RedisLocks;
import io.althing.feature.redis.service.RedisUse;
import io.althing.feature.redis.state.RedisModule;
import io.althing.feature.redis.state.RedisOperation;
import io.althing.feature.redis.state.data.Expiries;
import io.althing.feature.redis.state.data.RedisRestore;
import io.althing.feature.redis.state.data.RedisTables;
import io.althing.platform.ProtocolContext;
import io.althing.platform.activity.view.FeatureUse;
import io.althing.platform.controller.ControllerSpec;
import io.althing.platform.feature.Feature;
import io.althing.platform.feature.RunningFeature;
import io.althing.platform.lock.LockSource;
import io.althing.platform.metrics.PrometheusText;
import io.althing.platform.permission.FeatureNames;
import io.althing.platform.read.StateAccess;
import io.althing.platform.settings.ProtocolSettings;
import io.althing.platform.state.TeamRestore;
import io.althing.platform.team.TeamNames;
import io.althing.platform.team.TeamRows;
import io.althing.store.module.StateMachineModule;
import io.grpc.BindableService;
import java.util.List;

/// Registers the state machine, the controllers and the native API for Redis keys with the server.
public final class RedisFeature implements Feature {
    @Override
    public String name() {
        return "redis";
    }

    @Override
    public List<StateMachineModule> stateMachines() {
        return List.of(RedisModule.MACHINE);
    }

    @Override
    public List<ControllerSpec> controllers() {
        return List.of(ControllerSpec.soonAfterDue(
                "expired-keys",
                RedisModule.MACHINE,
                RedisTables.EXPIRIES.all().range(),
                RedisTables.REMOVAL_PERIOD_MILLIS,
                Expiries::nextMillis,
                new RedisOperation.RemoveExpired()));
    }

    @Override
    public List<LockSource> lockSources(ProtocolContext context) {
        return List.of(new RedisLocks(context.member()::time));
    }

    @Override
    public List<FeatureNames> permissionNames() {
        return List.of(FeatureNames.of(name(), "redis/keys/*", "redis/channels/*"));
    }

    @Override
    public FeatureUse use() {
        return new RedisUse();
    }

    @Override
    public TeamNames teamNames() {
        return TeamNames.of("Redis' keys and channels that begin with {team}: or {{team}:, in all databases.")
                .own(
                        "redis/keys/{team}:*",
                        "redis/keys/{{team}:*",
                        "redis/channels/{team}:*",
                        "redis/channels/{{team}:*");
    }

    @Override
    public TeamRestore teamRestore(StateMachineModule machine) {
        return RedisRestore.rules();
    }

    @Override
    public TeamRows teamRows(StateMachineModule machine) {
        return TeamRows.of()
                .named("redis/keys/{name}", "keys", "fields", "items", "members", "scores", "field-expiries")
                .named("redis/keys/{team}:", "notifications")
                .transientRows("messages")
                .shared("removals", "team-removals", "scripts", "conversion");
    }

    @Override
    public RunningFeature start(ProtocolContext context, ProtocolSettings settings) {
        StateAccess<RedisOperation> state = context.access(RedisModule.MACHINE);
        return new RunningFeature() {
            @Override
            public List<BindableService> nativeServices() {
                return List.of(new RedisKeysService(state, context.member()::time));
            }

            @Override
            public void writeMetrics(PrometheusText out) {
                out.gauge("althing_redis_keys", "Keys of Redis' clients, in all databases.")
                        .sample(state.readNow(RedisTables.KEYS.all()::count));
            }
        };
    }
}
