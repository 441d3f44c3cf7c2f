package io.althing.feature.zookeeper;

import io.althing.feature.zookeeper.service.DueZnodes;
import io.althing.feature.zookeeper.service.ZnodeChanges;
import io.althing.feature.zookeeper.service.ZnodeLocks;
import io.althing.feature.zookeeper.service.ZnodeSearch;
import io.althing.feature.zookeeper.service.ZnodeUse;
import io.althing.feature.zookeeper.service.ZnodesService;
import io.althing.feature.zookeeper.service.ZnodesTarget;
import io.althing.feature.zookeeper.state.ZooKeeperModule;
import io.althing.platform.ProtocolContext;
import io.althing.platform.activity.view.FeatureUse;
import io.althing.platform.controller.ControllerSpec;
import io.althing.platform.feature.Feature;
import io.althing.platform.feature.RunningFeature;
import io.althing.platform.history.ChangeSource;
import io.althing.platform.lock.LockSource;
import io.althing.platform.migration.MigrationTarget;
import io.althing.platform.permission.FeatureNames;
import io.althing.platform.search.NameSource;
import io.althing.platform.settings.ProtocolSetting;
import io.althing.platform.settings.ProtocolSettings;
import io.althing.platform.state.TeamRestore;
import io.althing.platform.team.TeamNames;
import io.althing.platform.team.TeamRows;
import io.althing.store.auth.Caller;
import io.althing.store.auth.Team;
import io.althing.store.module.StateMachineModule;
import io.grpc.BindableService;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// The feature that stores ZooKeeper's tree of nodes and its sessions.
public final class ZooKeeperFeature implements Feature {
    /// This setting belongs to the feature and not to the ZooKeeper protocol, because the leader
    /// needs it even if it does not serve that protocol.
    private static final ProtocolSetting<Duration> CLEANUP_INTERVAL = ProtocolSetting.duration(
            "zookeeper-cleanup-interval",
            "60s",
            Duration.ofMillis(1),
            "how often the leader deletes ZooKeeper's empty containers and expired TTL nodes");

    @Override
    public String name() {
        return "zookeeper";
    }

    @Override
    public List<StateMachineModule> stateMachines() {
        return List.of(ZooKeeperModule.MACHINE);
    }

    @Override
    public List<ChangeSource> changeSources(ProtocolContext context) {
        return List.of(new ZnodeChanges(new ZnodesService(context)));
    }

    @Override
    public List<NameSource> nameSources() {
        return List.of(ZnodeSearch.SOURCE);
    }

    @Override
    public List<MigrationTarget> migrationTargets() {
        return List.of(new ZnodesTarget());
    }

    @Override
    public List<ProtocolSetting<?>> settings() {
        return List.of(CLEANUP_INTERVAL);
    }

    @Override
    public List<ControllerSpec> controllers() {
        return List.of(new ControllerSpec("due-znodes", ControllerSpec.Placement.LEADER_PROPOSING, DueZnodes::new));
    }

    @Override
    public List<LockSource> lockSources(ProtocolContext context) {
        return List.of(new ZnodeLocks());
    }

    @Override
    public List<FeatureNames> permissionNames() {
        return List.of(FeatureNames.of(name(), "/*"));
    }

    @Override
    public FeatureUse use() {
        return new ZnodeUse();
    }

    @Override
    public TeamNames teamNames() {
        return TeamNames.of("The node /{team}, and all nodes below it.")
                .own("/{team}/*")
                .reserve("zookeeper");
    }

    @Override
    public TeamRestore teamRestore(StateMachineModule machine) {
        return ZooKeeperModule.teamRestore();
    }

    @Override
    public TeamRows teamRows(StateMachineModule machine) {
        return TeamRows.of()
                .named("{parent}/{name}/", "nodes")
                .named("{id}/", "large data", "child counts")
                .named("{path}/", "due nodes")
                .transientRows("sessions")
                .shared("last events", "zxid offset");
    }

    @Override
    public RunningFeature start(ProtocolContext context, ProtocolSettings settings) {
        context.provide(DueZnodes.Settings.class, new DueZnodes.Settings(settings.get(CLEANUP_INTERVAL)));
        var service = new ZnodesService(context);
        return new RunningFeature() {
            @Override
            public List<BindableService> nativeServices() {
                return List.of(service);
            }

            @Override
            public CompletableFuture<?> prepareTeam(Caller caller, Team team) {
                return service.createChroot(caller, "/" + team.name());
            }
        };
    }
}
