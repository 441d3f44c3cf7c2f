package io.althing.feature.stacks;

import io.althing.feature.stacks.service.StackCipher;
import io.althing.feature.stacks.service.StackKeyRotation;
import io.althing.feature.stacks.service.StackMetrics;
import io.althing.feature.stacks.service.StackStore;
import io.althing.feature.stacks.service.StacksService;
import io.althing.feature.stacks.service.StacksUse;
import io.althing.feature.stacks.service.StateLockExpiry;
import io.althing.feature.stacks.service.StateLocks;
import io.althing.feature.stacks.state.StackModule;
import io.althing.feature.stacks.state.StackNames;
import io.althing.feature.stacks.state.StackOperation;
import io.althing.feature.stacks.state.StackRestore;
import io.althing.feature.stacks.state.StackTables;
import io.althing.platform.ProtocolContext;
import io.althing.platform.activity.view.FeatureUse;
import io.althing.platform.controller.ControllerSpec;
import io.althing.platform.feature.Feature;
import io.althing.platform.feature.RunningFeature;
import io.althing.platform.lock.LockSource;
import io.althing.platform.metrics.PrometheusText;
import io.althing.platform.permission.FeatureNames;
import io.althing.platform.read.StateAccess;
import io.althing.platform.search.NameSource;
import io.althing.platform.secret.StoredDataKey;
import io.althing.platform.settings.ProtocolSettings;
import io.althing.platform.state.Row;
import io.althing.platform.state.TeamRestore;
import io.althing.platform.state.Timer;
import io.althing.platform.team.TeamNames;
import io.althing.platform.team.TeamRows;
import io.althing.store.StoreView;
import io.althing.store.module.StateMachineModule;
import io.grpc.BindableService;
import java.util.List;

/// The feature that stores Terraform states with their locks, and the plans, runs and drift reports
/// of stacks.
public final class StacksFeature implements Feature {
    @Override
    public String name() {
        return "stacks";
    }

    @Override
    public List<StateMachineModule> stateMachines() {
        return List.of(StackModule.MACHINE);
    }

    @Override
    public List<ControllerSpec> controllers() {
        return List.of(
                ControllerSpec.whenDue(
                        "stack-deadlines",
                        StackModule.MACHINE,
                        List.of(
                                StackTables.DEADLINES.all().range(),
                                StackTables.KEY_TIMERS.all().range()),
                        keys -> Math.min(
                                Timer.nextMillis(StackTables.DEADLINES, keys),
                                Timer.nextMillis(StackTables.KEY_TIMERS, keys)),
                        new StackOperation.RemoveDue()),
                new ControllerSpec(
                        "state-lock-expiry", ControllerSpec.Placement.LEADER_PROPOSING, StateLockExpiry::new),
                new ControllerSpec(
                        "stack-key-rotation", ControllerSpec.Placement.LEADER_PROPOSING, StackKeyRotation::new));
    }

    @Override
    public List<NameSource> nameSources() {
        return List.of(NameSource.of(
                "stack",
                StackModule.NUMBER,
                (keys, prefix) ->
                        StackTables.STACKS.startingWith(prefix).scan(keys).map(Row::key),
                StackNames::stateKey));
    }

    @Override
    public List<StoredDataKey> dataKeys(StoreView store) {
        return StackTables.DATA_KEYS.all().values(store.keys(StackModule.NUMBER), StoredDataKey.ROWS_MAX).stream()
                .map(key -> new StoredDataKey(name(), key.masterKey(), key.wrapped()))
                .toList();
    }

    @Override
    public List<LockSource> lockSources(ProtocolContext context) {
        return List.of(new StateLocks());
    }

    @Override
    public List<FeatureNames> permissionNames() {
        return List.of(FeatureNames.of(name(), "stacks/state/*", "stacks/admin/*", "stacks/approve/*"));
    }

    @Override
    public FeatureUse use() {
        return new StacksUse();
    }

    @Override
    public TeamNames teamNames() {
        return TeamNames.of("Stacks under {team}/.")
                .own("stacks/state/{team}/*")
                .administered("stacks/admin/{team}/*", "stacks/approve/{team}/*");
    }

    @Override
    public TeamRestore teamRestore(StateMachineModule machine) {
        return StackRestore.rules();
    }

    @Override
    public TeamRows teamRows(StateMachineModule machine) {
        return TeamRows.of()
                .named("stacks/state/{id}", "stacks", "data-keys", "locks", "drifts")
                .named(
                        "stacks/state/{name}",
                        "chunks",
                        "uploads",
                        "versions",
                        "events",
                        "journal",
                        "runs",
                        "steps",
                        "plans",
                        "texts",
                        "key-timers")
                .transientRows("waiters");
    }

    @Override
    public RunningFeature start(ProtocolContext context, ProtocolSettings settings) {
        StackStore store = StackStore.of(context);
        context.provide(StackCipher.class, store.cipher());
        StateAccess<StackOperation> state = context.access(StackModule.MACHINE);
        return new RunningFeature() {
            @Override
            public List<BindableService> nativeServices() {
                return List.of(new StacksService(state, store));
            }

            @Override
            public void writeMetrics(PrometheusText out) {
                long nowMillis = context.member().majorityClock().millis();
                state.readNow(keys -> StackMetrics.of(keys, nowMillis)).write(out);
            }
        };
    }
}
