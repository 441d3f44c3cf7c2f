package io.althing.feature.stacks;

import io.althing.feature.stacks.service.StackCipher;
import io.althing.feature.stacks.service.StackKeyRotation;
import io.althing.feature.stacks.service.StackMetrics;
import io.althing.feature.stacks.service.StackStore;
import io.althing.feature.stacks.service.StacksService;
import io.althing.feature.stacks.service.StateLockExpiry;
import io.althing.feature.stacks.state.StackModule;
import io.althing.feature.stacks.state.StackNames;
import io.althing.feature.stacks.state.StackOperation;
import io.althing.feature.stacks.state.StackTables;
import io.althing.platform.ProtocolContext;
import io.althing.platform.controller.ControllerSpec;
import io.althing.platform.controller.HistoryLimit;
import io.althing.platform.feature.Feature;
import io.althing.platform.feature.RunningFeature;
import io.althing.platform.metrics.PrometheusText;
import io.althing.platform.read.StateAccess;
import io.althing.platform.search.NameSource;
import io.althing.platform.settings.ProtocolSetting;
import io.althing.platform.settings.ProtocolSettings;
import io.althing.platform.state.Row;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.module.StateMachineModule;
import io.grpc.BindableService;
import java.util.List;

/// The feature that stores Terraform states with their locks, and the plans, runs and drift reports
/// of stacks.
public final class StacksFeature implements Feature {
    private static final ProtocolSetting<Integer> HISTORY_MIB = ProtocolSetting.number(
            "stacks-history-mib",
            512,
            0,
            1 << 20,
            "MiB of changes of stacks after which the older half of all revisions is compacted; 0 for never");

    /// The limit on the size of old revisions of stacks, beyond which the store is compacted. A
    /// deleted chunk takes space until a compaction, and Terraform never requests one. A compaction
    /// does not remove the versions in a stack's history, because they are current rows.
    ///
    /// @param bytesMax the size of changes after which the store is compacted; 0 for no limit
    public record Revisions(long bytesMax) {}

    @Override
    public String name() {
        return "stacks";
    }

    @Override
    public List<StateMachineModule> stateMachines() {
        return List.of(StackModule.MACHINE);
    }

    @Override
    public List<ProtocolSetting<?>> settings() {
        return List.of(HISTORY_MIB);
    }

    @Override
    public List<ControllerSpec> controllers() {
        return List.of(
                ControllerSpec.whenDue(
                        "stack-deadlines", StackModule.MACHINE, StackTables.DEADLINES, new StackOperation.RemoveDue()),
                new ControllerSpec(
                        "state-lock-expiry", ControllerSpec.Placement.LEADER_PROPOSING, StateLockExpiry::new),
                new ControllerSpec(
                        "stack-key-rotation", ControllerSpec.Placement.LEADER_PROPOSING, StackKeyRotation::new),
                HistoryLimit.of(
                        "stacks-history",
                        StackModule.MACHINE,
                        KeyRange.prefix(Bytes.EMPTY),
                        context -> context.provided(Revisions.class).bytesMax()));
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
    public RunningFeature start(ProtocolContext context, ProtocolSettings settings) {
        StackStore store = StackStore.of(context);
        context.provide(StackCipher.class, store.cipher());
        context.provide(Revisions.class, new Revisions((long) settings.get(HISTORY_MIB) << 20));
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
