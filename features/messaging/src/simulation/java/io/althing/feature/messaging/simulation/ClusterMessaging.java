package io.althing.feature.messaging.simulation;

import io.althing.feature.messaging.MessagingFeature;
import io.althing.feature.messaging.service.ConnectedConsumers;
import io.althing.feature.messaging.service.ConnectedProducers;
import io.althing.feature.messaging.state.MessagingModule;
import io.althing.feature.messaging.state.MessagingOperation;
import io.althing.feature.messaging.state.MessagingReader;
import io.althing.feature.messaging.state.MessagingRequest;
import io.althing.node.membership.FeatureGate;
import io.althing.platform.feature.Features;
import io.althing.simulation.Workload;
import io.althing.simulation.cluster.SimCluster;
import io.althing.simulation.cluster.SimMember;
import io.althing.simulation.cluster.SimScheduler;
import io.althing.simulation.workload.RecordedCall;
import io.althing.simulation.workload.RequestRecorder;
import io.althing.store.StoreView;
import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import io.althing.store.command.ModuleResponse;
import io.althing.store.module.StateMachineModules;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// Runs a [MessagingWorkload] on a simulated cluster.
public final class ClusterMessaging implements MessagingMembers, Workload {
    private static final long SECOND = 1_000_000_000L;

    private final SimScheduler scheduler;
    private final SimCluster cluster;
    private final RequestRecorder recorder;
    private final RandomGenerator random;
    private final MessagingWorkload workload;
    private final IdleConsumers idleConsumers;
    private final StateMachineModules modules = Features.stateMachines();
    private final int clients;

    /// @param clients the number of producers; 0 turns this workload off
    public ClusterMessaging(
            SimScheduler simScheduler, SimCluster cluster, RequestRecorder requestRecorder, int clients) {
        this.clients = clients;
        this.scheduler = simScheduler;
        this.cluster = cluster;
        this.recorder = requestRecorder;
        this.random = simScheduler.randomness().of("messages", 0);
        this.workload = new MessagingWorkload(simScheduler, this, 2 * SECOND);
        this.idleConsumers = new IdleConsumers(simScheduler, cluster, this);
    }

    @Override
    public void start() {
        if (clients > 0) {
            workload.start(clients);
            idleConsumers.start();
        }
    }

    /// Stops sending messages and injecting failures, so that all messages get consumed.
    @Override
    public void calm() {
        workload.calm();
        idleConsumers.calm();
    }

    @Override
    public boolean isOver() {
        return clients == 0
                || cluster.leader().stream()
                        .allMatch(leader ->
                                idleConsumers.isOver(leader.member().store()) && workload.isOver(reader(leader)));
    }

    @Override
    public long check() {
        if (clients > 0) {
            cluster.leader().ifPresent(leader -> workload.check(reader(leader)));
        }
        return workload.received();
    }

    private static MessagingReader reader(SimMember member) {
        return new MessagingReader(member.member().store().keys(MessagingModule.NUMBER));
    }

    @Override
    public <T> @Nullable T provide(Class<T> type, SimMember member) {
        if (type == MessagingFeature.GroupRetention.class) {
            return type.cast(MessagingFeature.GroupRetention.DEFAULT);
        }
        if (type == ConnectedConsumers.class) {
            return type.cast(idleConsumers.connectTo(member));
        }
        if (type != ConnectedProducers.class) {
            return null;
        }
        var connected = new ConnectedProducers();
        connected.findIn(() -> List.of(workload.producerAt(member.id.value())));
        return type.cast(connected);
    }

    @Override
    public @Nullable StoreView state() {
        return recorder.anyMember(random).map(member -> member.member().store()).orElse(null);
    }

    @Override
    public long nowMillis() {
        return cluster.steadyMillis();
    }

    @Override
    public long dateMillis() {
        return cluster.timeMillis();
    }

    @Override
    public void write(int client, MessagingOperation operation, Consumer<@Nullable ModuleResponse> then) {
        write(
                client,
                recorder.anyMember(random),
                MessagingModule.MACHINE.command(MessagingRequest.of(operation)),
                call -> then.accept(
                        call != null && call.result() instanceof CommandResult.ModuleResult result
                                ? result.response()
                                : null));
    }

    @SuppressWarnings("UnnecessaryMethodReference") // The method reference adapts the nullness of the argument.
    private void write(
            int client, Optional<SimMember> through, Command command, Consumer<@Nullable RecordedCall> then) {
        if (through.isEmpty()
                || cluster.timeMillis() == 0
                || FeatureGate.refusal(command, through.get().member().store().membership(), modules) != null) {
            scheduler.after(SECOND, () -> then.accept(null));
        } else {
            recorder.write(client, through.get(), command, List.of(), then::accept);
        }
    }

    @Override
    public void grantLease(int client, long id, int seconds, Consumer<Boolean> then) {
        write(
                client,
                recorder.anyMember(random),
                Command.GrantLease.ofSeconds(id, seconds),
                call -> then.accept(call != null && call.result() != null));
    }
}
