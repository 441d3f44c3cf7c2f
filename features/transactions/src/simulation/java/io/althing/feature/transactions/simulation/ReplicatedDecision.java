package io.althing.feature.transactions.simulation;

import io.althing.feature.transactions.service.ParticipantCaller;
import io.althing.feature.transactions.state.TransactionOperation;
import io.althing.feature.transactions.state.TransactionRequest;
import io.althing.feature.transactions.state.model.BranchCall;
import io.althing.feature.transactions.state.model.BranchSpec;
import io.althing.feature.transactions.state.model.RetryPolicy;
import io.althing.feature.transactions.state.model.Transaction;
import io.althing.feature.transactions.state.model.TransactionKind;
import io.althing.feature.transactions.state.model.TransactionState;
import io.althing.platform.feature.Features;
import io.althing.simulation.FeatureSimulation;
import io.althing.simulation.WorkloadContext;
import io.althing.simulation.check.HistoryRecorder;
import io.althing.simulation.check.ReplicaCheck;
import io.althing.simulation.cluster.CrashPolicy;
import io.althing.simulation.cluster.NetworkPartitions;
import io.althing.simulation.cluster.SimCluster;
import io.althing.simulation.cluster.SimMember;
import io.althing.simulation.cluster.SimScheduler;
import io.althing.simulation.run.TraceListener;
import io.althing.simulation.run.TraceListener.TraceKind;
import io.althing.simulation.script.LinkConditions;
import io.althing.simulation.script.Randomness;
import io.althing.simulation.script.SimConditions;
import io.althing.simulation.workload.RequestRecorder;
import io.althing.store.data.Bytes;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Simulates a transfer on three members that run the production code. The leader fails right after
/// the decision, before it has called any participant.
public final class ReplicatedDecision {
    private static final long SECOND = 1_000_000_000L;
    private static final String ID = "transfer";

    private final SimScheduler scheduler;
    private final SimCluster cluster;
    private final ClusterTransactions members;
    private final SimParticipants participants;
    private final boolean isCutOff;
    private final ReplicaCheck replicas;
    private boolean isDecided;

    /// @param isCutOff true if the leader loses its connections and keeps running; false if it
    ///     crashes
    public ReplicatedDecision(TraceListener traceListener, boolean isCutOff) {
        this.scheduler = new SimScheduler(new Randomness(1), traceListener);
        var conditions = new SimConditions(
                3,
                0,
                0,
                0,
                0,
                40,
                0,
                0,
                LinkConditions.GOOD,
                1_000,
                0,
                1_000_000,
                60,
                12,
                40_000,
                0,
                0,
                true,
                0,
                1,
                0,
                0,
                0,
                0,
                0,
                0,
                0,
                0,
                0,
                0,
                0,
                0,
                0,
                true);
        this.cluster = new SimCluster(scheduler, conditions, List.of());
        var recorder = new RequestRecorder(scheduler, cluster, 0);
        this.members = new ClusterTransactions(scheduler, cluster, recorder, 0);
        this.participants = members.workload.participants;
        cluster.addProvider(new SimMember.Provider() {
            // Swallow the calls of the first leader, so that none gets out before it fails.
            @Override
            public <T> @Nullable T provide(Class<T> type, SimMember member) {
                ParticipantCaller silent = _ -> new CompletableFuture<>();
                return !isDecided && type.isInstance(silent) ? type.cast(silent) : members.provide(type, member);
            }
        });
        // The controllers of the other features run too, and need their simulated I/O.
        var histories = new TreeMap<Integer, HistoryRecorder>();
        Features.stateMachines()
                .numbers()
                .forEach(each -> histories.put(each, HistoryRecorder.ofModule(scheduler, each)));
        var context = new WorkloadContext(scheduler, cluster, recorder, conditions, histories);
        FeatureSimulation.installed().forEach(feature -> cluster.addProvider(feature.workload(context)));
        this.isCutOff = isCutOff;
        this.replicas = new ReplicaCheck(scheduler);
    }

    /// Returns how long the participants had to wait for the decision, in nanoseconds.
    ///
    /// @throws AssertionError if the transfer does not end
    public long run() {
        cluster.members().forEach(cluster::start);
        var transfer = new SimulatedTransaction(ID, TransactionKind.TCC);
        for (String name : List.of("account A", "account B")) {
            var work = new BranchWork(name, List.of());
            work.isDone = true;
            transfer.branches.put(name, work);
        }
        participants.add(transfer);
        begin(transfer);
        await(() -> isDecided);
        long decidedNanos = scheduler.nowNanos();
        fail(cluster.leader().orElseThrow());
        await(() -> transfer.branches.values().stream().allMatch(work -> work.isConfirmed));
        long waitedNanos = scheduler.nowNanos() - decidedNanos;
        await(() -> cluster.leader().stream()
                .map(ClusterTransactions::reader)
                .anyMatch(log -> log.find(ID) instanceof Transaction transaction
                        && transaction.state() == TransactionState.COMMITTED));
        scheduler.trace(TraceKind.CLIENT, "log", "has the answers of both: the transfer is over");
        return waitedNanos;
    }

    private void await(BooleanSupplier condition) {
        if (!scheduler.run(60 * SECOND, this::afterEvent, condition)) {
            throw new AssertionError("the transfer does not end within a minute");
        }
    }

    /// Checks the replicas after each event, which also traces changes of the leader.
    private void afterEvent() {
        cluster.members().stream().filter(SimMember::takeHasRun).forEach(replicas::check);
    }

    private void begin(SimulatedTransaction transfer) {
        var branches = transfer.branches.keySet().stream()
                .map(name -> {
                    var call = new BranchCall("worker:" + name, "call", 1_000);
                    return new BranchSpec(name, List.of(), call, call, Bytes.EMPTY, List.of());
                })
                .toList();
        send(new TransactionOperation.Begin(
                ID, TransactionKind.TCC, "bank", 60_000, RetryPolicy.DEFAULT, null, branches, false));
    }

    /// Sends an operation, and retries until it succeeds, because a new cluster does not accept
    /// requests immediately.
    private void send(TransactionOperation operation) {
        members.write(1, operation, response -> {
            if (!(response instanceof TransactionRequest.Done)) {
                send(operation);
            } else if (operation instanceof TransactionOperation.Begin) {
                scheduler.trace(TraceKind.CLIENT, "bank", "has reserved the money in both accounts, and commits");
                send(new TransactionOperation.Decide(ID, true, ""));
            } else {
                scheduler.trace(TraceKind.CLIENT, "bank", "learns that the decision is in the log of a majority");
                isDecided = true;
            }
        });
    }

    private void fail(SimMember leader) {
        if (isCutOff) {
            new NetworkPartitions(cluster, what -> scheduler.trace(TraceKind.FAULT, "network", what)).isolate(leader);
        } else {
            leader.crash(CrashPolicy.NONE);
        }
    }
}
