package io.althing.feature.keys;

import io.althing.api.v1.KeyTransactionsGrpc;
import io.althing.api.v1.ShardsGrpc;
import io.althing.feature.keys.service.KeysUse;
import io.althing.feature.keys.service.UnaryMethods;
import io.althing.feature.keys.service.migration.InitialLoadProgress;
import io.althing.feature.keys.service.migration.MigrationsService;
import io.althing.feature.keys.service.nativeapi.MemberReplica;
import io.althing.feature.keys.state.KeysModule;
import io.althing.feature.keys.state.KeysOperation;
import io.althing.feature.keys.state.KeysRestore;
import io.althing.feature.keys.state.migration.MigrationModule;
import io.althing.platform.ProtocolContext;
import io.althing.platform.activity.view.FeatureUse;
import io.althing.platform.controller.ControllerSpec;
import io.althing.platform.feature.Feature;
import io.althing.platform.feature.RunningFeature;
import io.althing.platform.metrics.PrometheusText;
import io.althing.platform.migration.ClientKeysTarget;
import io.althing.platform.migration.InitialDataWriter;
import io.althing.platform.migration.MigrationTarget;
import io.althing.platform.permission.FeatureNames;
import io.althing.platform.settings.ProtocolSettings;
import io.althing.platform.state.TeamRestore;
import io.althing.platform.team.TeamNames;
import io.althing.platform.team.TeamRows;
import io.althing.store.auth.PermissionSpace;
import io.althing.store.module.StateMachineModule;
import io.grpc.BindableService;
import java.util.List;

/// Registers the state machine, the clean-up controller and the native API of transactions over
/// keys with the server. It also holds the records of live migrations.

public final class KeysFeature implements Feature {
    @Override
    public String name() {
        return "keys";
    }

    @Override
    public List<StateMachineModule> stateMachines() {
        return List.of(KeysModule.MACHINE, MigrationModule.MACHINE);
    }

    @Override
    public List<InitialDataWriter> initialDataWriters() {
        return List.of(new InitialLoadProgress());
    }

    @Override
    public List<MigrationTarget> migrationTargets() {
        return List.of(new ClientKeysTarget());
    }

    @Override
    public List<ControllerSpec> controllers() {
        return List.of(ControllerSpec.whenDue(
                "clean-up",
                KeysModule.MACHINE,
                KeysModule.TIMERS,
                KeysModule::cleanUpMillis,
                new KeysOperation.CleanUp()));
    }

    @Override
    public List<FeatureNames> permissionNames() {
        return List.of(
                FeatureNames.of(PermissionSpace.KEYS_FEATURE),
                FeatureNames.of("shards", "shards/keys/*", "shards/transactions"));
    }

    @Override
    public FeatureUse use() {
        return new KeysUse();
    }

    @Override
    public TeamNames teamNames() {
        return TeamNames.of("Ordinary and sharded keys under {team}/. To write sharded keys, a team also needs "
                        + "WRITE for shards/transactions, which only root can grant.")
                .own("{team}/*", "shards/keys/{team}/*");
    }

    @Override
    public TeamRestore teamRestore(StateMachineModule machine) {
        return KeysRestore.RULES;
    }

    @Override
    public TeamRows teamRows(StateMachineModule machine) {
        if (machine == MigrationModule.MACHINE) {
            return TeamRows.of().shared("migrations", "read_only", "initial_load");
        }
        return TeamRows.of()
                .named("shards/keys/{id}", "latest")
                .named("shards/keys/{key}", "past")
                .transientRows("open", "holders", "waits", "outcomes", "conflicts", "prewrites", "decisions")
                .shared("deletions", "clock", "part", "home");
    }

    @Override
    public RunningFeature start(ProtocolContext context, ProtocolSettings settings) {
        var replica = new MemberReplica(context);
        var methods = UnaryMethods.of(replica);
        var migrations = new MigrationsService(context);
        return new RunningFeature() {
            @Override
            public List<BindableService> nativeServices() {
                return List.of(
                        methods.serve(KeyTransactionsGrpc.getServiceDescriptor()),
                        methods.serve(ShardsGrpc.getServiceDescriptor()),
                        migrations);
            }

            @Override
            public void writeMetrics(PrometheusText out) {
                replica.writeMetrics(out);
                migrations.writeMetrics(out);
            }
        };
    }
}
