package io.althing.feature.transactions.simulation;

import io.althing.feature.transactions.service.CoordinatorSettings;
import io.althing.feature.transactions.service.ParticipantCaller;
import io.althing.feature.transactions.state.TransactionOperation;
import io.althing.feature.transactions.state.TransactionReader;
import io.althing.feature.transactions.state.TransactionRequest;
import io.althing.feature.transactions.state.TransactionsModule;
import io.althing.node.membership.FeatureGate;
import io.althing.platform.feature.Features;
import io.althing.simulation.Workload;
import io.althing.simulation.cluster.SimCluster;
import io.althing.simulation.cluster.SimMember;
import io.althing.simulation.cluster.SimScheduler;
import io.althing.simulation.workload.RequestRecorder;
import io.althing.store.command.CommandResult;
import io.althing.store.command.ModuleResponse;
import io.althing.store.module.StateMachineModules;
import java.util.List;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A [TransactionWorkload] on a simulated cluster.
public final class ClusterTransactions implements TransactionMembers, Workload {
    private static final long SECOND = 1_000_000_000L;

    private final SimScheduler scheduler;
    private final SimCluster cluster;
    private final RequestRecorder recorder;
    private final RandomGenerator random;
    final TransactionWorkload workload;
    private final LateCallCheck lateCalls;
    private final StateMachineModules modules = Features.stateMachines();
    private final int clients;

    /// @param clients how many applications; 0 for no transactions
    public ClusterTransactions(
            SimScheduler simScheduler, SimCluster cluster, RequestRecorder requestRecorder, int clients) {
        this.clients = clients;
        this.scheduler = simScheduler;
        this.cluster = cluster;
        this.recorder = requestRecorder;
        this.random = simScheduler.randomness().of("transactions", 0);
        this.workload = new TransactionWorkload(simScheduler, this, 2 * SECOND);
        this.lateCalls = new LateCallCheck(simScheduler, cluster);
    }

    @Override
    public <T> @Nullable T provide(Class<T> type, SimMember member) {
        ParticipantCaller caller = call -> {
            lateCalls.check(member, call);
            return workload.call(member.id.value(), call);
        };
        return Stream.of(caller, CoordinatorSettings.DEFAULT)
                .filter(type::isInstance)
                .map(type::cast)
                .findAny()
                .orElse(null);
    }

    @Override
    public void start() {
        workload.start(clients);
    }

    /// Lets all transactions end.
    @Override
    public void calm() {
        workload.calm();
    }

    @Override
    public boolean isOver() {
        return clients == 0 || cluster.leader().stream().allMatch(leader -> workload.isOver(reader(leader)));
    }

    @Override
    public long check() {
        cluster.leader().ifPresent(leader -> workload.check(reader(leader)));
        return workload.checked();
    }

    static TransactionReader reader(SimMember member) {
        return new TransactionReader(member.member().store().keys(TransactionsModule.NUMBER));
    }

    @Override
    public void write(int client, TransactionOperation operation, Consumer<@Nullable ModuleResponse> then) {
        var member = recorder.anyMember(random);
        var command = TransactionsModule.MACHINE.command(TransactionRequest.of(List.of(operation)));
        if (member.isEmpty()
                || cluster.timeMillis() == 0
                || FeatureGate.refusal(command, member.get().member().store().membership(), modules) != null) {
            scheduler.after(SECOND, () -> then.accept(null));
            return;
        }
        lateCalls.follow(operation.transaction());
        recorder.write(
                client,
                member.get(),
                command,
                List.of(),
                call -> then.accept(
                        call.result() instanceof CommandResult.ModuleResult result ? result.response() : null));
    }
}
