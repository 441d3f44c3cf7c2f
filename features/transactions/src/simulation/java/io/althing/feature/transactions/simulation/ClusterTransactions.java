package io.althing.feature.transactions.simulation;

import io.althing.feature.transactions.service.CoordinatorSettings;
import io.althing.feature.transactions.service.ParticipantCaller;
import io.althing.feature.transactions.state.TransactionOperation;
import io.althing.feature.transactions.state.TransactionReader;
import io.althing.feature.transactions.state.TransactionRequest;
import io.althing.feature.transactions.state.TransactionsModule;
import io.althing.feature.transactions.state.model.CallOutcome;
import io.althing.feature.transactions.state.model.DueCall;
import io.althing.node.membership.FeatureGate;
import io.althing.platform.feature.Features;
import io.althing.simulation.Workload;
import io.althing.simulation.check.Checks;
import io.althing.simulation.cluster.SimCluster;
import io.althing.simulation.cluster.SimMember;
import io.althing.simulation.cluster.SimScheduler;
import io.althing.simulation.workload.RequestRecorder;
import io.althing.store.command.CommandResult;
import io.althing.store.command.ModuleResponse;
import io.althing.store.module.StateMachineModules;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Runs a [TransactionWorkload] or [RepeatedSagas] on a simulated cluster. They cannot share a run,
/// because the second deletes the transactions that the first checks at the end.
public final class ClusterTransactions implements TransactionMembers, Workload {
    private static final long SECOND = 1_000_000_000L;
    private static final CoordinatorSettings SETTINGS = new CoordinatorSettings(
            CoordinatorSettings.DEFAULT.callsPerSecond(),
            CoordinatorSettings.DEFAULT.keepEnded(),
            Duration.ofSeconds(1));

    private final SimScheduler scheduler;
    private final SimCluster cluster;
    private final RequestRecorder recorder;
    private final RandomGenerator random;
    final TransactionWorkload workload;
    private final RepeatedSagas repeated;
    private final boolean isRepeating;
    private final LateCallCheck lateCalls;
    private final StateMachineModules modules = Features.stateMachines();
    private final int clients;

    /// For each member, the time at which it last told its applications to delete undo logs.
    private final Map<Long, Long> deletionNanos = new HashMap<>();

    private long calmNanos;

    /// @param clients the number of applications; 0 turns this workload off
    public ClusterTransactions(
            SimScheduler simScheduler, SimCluster cluster, RequestRecorder requestRecorder, int clients) {
        this.clients = clients;
        this.scheduler = simScheduler;
        this.cluster = cluster;
        this.recorder = requestRecorder;
        this.random = simScheduler.randomness().of("transactions", 0);
        this.workload = new TransactionWorkload(simScheduler, this, 2 * SECOND);
        this.repeated =
                new RepeatedSagas(simScheduler, this, cluster.conditions().clockDrift());
        this.isRepeating =
                clients > 0 && simScheduler.randomness().of("repeats ids", 0).nextInt(3) == 0;
        this.lateCalls = new LateCallCheck(simScheduler, cluster);
    }

    @Override
    public <T> @Nullable T provide(Class<T> type, SimMember member) {
        var caller = new ParticipantCaller() {
            @Override
            public CompletableFuture<CallOutcome> call(DueCall call) {
                if (isRepeating) {
                    return repeated.call(member.id.value(), call);
                }
                lateCalls.check(member, call);
                return workload.call(member.id.value(), call);
            }

            @Override
            public void deleteOldUndoLogs() {
                deletionNanos.put(member.id.value(), scheduler.nowNanos());
            }
        };
        return Stream.of(caller, clients == 0 ? CoordinatorSettings.DEFAULT : SETTINGS)
                .filter(type::isInstance)
                .map(type::cast)
                .findAny()
                .orElse(null);
    }

    @Override
    public void start() {
        if (isRepeating) {
            repeated.start(clients);
        } else {
            workload.start(clients);
        }
    }

    /// Stops beginning transactions and injecting faults, so that all transactions can finish.
    @Override
    public void calm() {
        calmNanos = scheduler.nowNanos();
        workload.calm();
        repeated.calm();
    }

    @Override
    public boolean isOver() {
        return clients == 0
                || areUndoLogsDeleted()
                        && cluster.leader().stream().allMatch(leader -> workload.isOver(reader(leader)));
    }

    /// Returns whether every running member has requested the deletion of undo logs since the
    /// faults ended. Each must do so, because applications can be connected to any member.
    private boolean areUndoLogsDeleted() {
        boolean isDone =
                cluster.up().stream().allMatch(each -> deletionNanos.getOrDefault(each.id.value(), 0L) > calmNanos);
        Checks.require(
                isDone || scheduler.nowNanos() - calmNanos < 30 * SECOND,
                () -> "not all members have undo logs deleted since " + calmNanos + ": " + deletionNanos);
        return isDone;
    }

    @Override
    public long check() {
        cluster.leader().ifPresent(leader -> workload.check(reader(leader)));
        return workload.checked() + repeated.check();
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
