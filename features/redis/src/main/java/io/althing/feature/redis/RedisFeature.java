package io.althing.feature.redis;

import io.althing.feature.redis.service.RedisKeysService;
import io.althing.feature.redis.state.RedisModule;
import io.althing.feature.redis.state.RedisOperation;
import io.althing.feature.redis.state.data.RedisTables;
import io.althing.platform.ProtocolContext;
import io.althing.platform.controller.ControllerSpec;
import io.althing.platform.controller.HistoryLimit;
import io.althing.platform.feature.Feature;
import io.althing.platform.feature.RunningFeature;
import io.althing.platform.metrics.PrometheusText;
import io.althing.platform.read.StateAccess;
import io.althing.platform.settings.ProtocolSetting;
import io.althing.platform.settings.ProtocolSettings;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.module.StateMachineModule;
import io.grpc.BindableService;
import java.util.List;

/// Registers the state machine, the controllers and the native API for Redis keys with the server.
public final class RedisFeature implements Feature {
    /// The setting for [History]. It belongs to the feature and not to the Redis protocol, because
    /// a leader that does not serve the protocol needs it too.
    private static final ProtocolSetting<Integer> HISTORY_MIB = ProtocolSetting.number(
            "redis-history-mib",
            256,
            0,
            1 << 20,
            "MiB of changes of Redis' keys after which the older half of all history is compacted; 0 for never");

    /// The limit for the history of Redis keys, above which the history is compacted. Each lock and
    /// each `INCR` leaves an old version behind, and Redis clients never request a compaction.
    ///
    /// @param bytesMax the limit in bytes; 0 for no limit
    public record History(long bytesMax) {}

    @Override
    public String name() {
        return "redis";
    }

    @Override
    public List<StateMachineModule> stateMachines() {
        return List.of(RedisModule.MACHINE);
    }

    @Override
    public List<ProtocolSetting<?>> settings() {
        return List.of(HISTORY_MIB);
    }

    @Override
    public List<ControllerSpec> controllers() {
        return List.of(
                ControllerSpec.whenDue(
                        "expired-keys", RedisModule.MACHINE, RedisTables.EXPIRIES, new RedisOperation.RemoveExpired()),
                HistoryLimit.of(
                        "redis-history",
                        RedisModule.MACHINE,
                        KeyRange.prefix(Bytes.EMPTY),
                        context -> context.provided(History.class).bytesMax()));
    }

    @Override
    public RunningFeature start(ProtocolContext context, ProtocolSettings settings) {
        context.provide(History.class, new History((long) settings.get(HISTORY_MIB) << 20));
        StateAccess<RedisOperation> state = context.access(RedisModule.MACHINE);
        return new RunningFeature() {
            @Override
            public List<BindableService> nativeServices() {
                return List.of(new RedisKeysService(state));
            }

            @Override
            public void writeMetrics(PrometheusText out) {
                out.gauge("althing_redis_keys", "Keys of Redis' clients, in all databases.")
                        .sample(state.readNow(RedisTables.KEYS.all()::count));
            }
        };
    }
}
