package io.althing.feature.zookeeper;

import io.althing.feature.zookeeper.service.DueZnodes;
import io.althing.feature.zookeeper.service.ZnodesService;
import io.althing.feature.zookeeper.state.ZooKeeperModule;
import io.althing.platform.ProtocolContext;
import io.althing.platform.feature.Feature;
import io.althing.platform.feature.RunningFeature;
import io.althing.platform.settings.ProtocolSetting;
import io.althing.platform.settings.ProtocolSettings;
import io.althing.store.module.StateMachineModule;
import io.grpc.BindableService;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;

/// ZooKeeper's tree and sessions.
public final class ZooKeeperFeature implements Feature {
    /// Not a setting of ZooKeeper's protocol, because a leader without that protocol needs it, too.
    private static final ProtocolSetting<Duration> CLEANUP_INTERVAL = ProtocolSetting.duration(
            "zookeeper-cleanup-interval",
            DueZnodes.INTERVAL.toSeconds() + "s",
            Duration.ofMillis(1),
            "how often the leader deletes ZooKeeper's empty containers and expired TTL nodes");

    @Override
    public String name() {
        return "zookeeper";
    }

    @Override
    public List<StateMachineModule> stateMachines() {
        return List.of(new ZooKeeperModule());
    }

    @Override
    public List<ProtocolSetting<?>> settings() {
        return List.of(CLEANUP_INTERVAL);
    }

    @Override
    public RunningFeature start(ProtocolContext context, ProtocolSettings settings) {
        return new Running(
                new ZnodesService(context.member(), InstantSource.system(), context.backgroundExecutor()),
                new DueZnodes(context, settings.get(CLEANUP_INTERVAL)));
    }

    private record Running(ZnodesService znodes, DueZnodes dueZnodes) implements RunningFeature {
        @Override
        public List<BindableService> nativeServices() {
            return List.of(znodes);
        }

        @Override
        public void close() {
            dueZnodes.close();
        }
    }
}
