package io.althing.feature.transactions.simulation;

import io.althing.feature.transactions.service.ParticipantCaller;
import io.althing.feature.transactions.state.TransactionOperation;
import io.althing.feature.transactions.state.TransactionRequest;
import io.althing.feature.transactions.state.TransactionsModule;
import io.althing.feature.transactions.state.model.BranchCall;
import io.althing.feature.transactions.state.model.BranchSpec;
import io.althing.feature.transactions.state.model.CallOutcome;
import io.althing.feature.transactions.state.model.RetryPolicy;
import io.althing.feature.transactions.state.model.TransactionKind;
import io.althing.simulation.cluster.SimMember;
import io.althing.simulation.workload.Visit;
import io.althing.simulation.workload.Visitor;
import io.althing.store.data.Bytes;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Runs a saga, and abandons a transaction with row locks until it times out. All participants
/// answer.
final class TransactionsVisitor implements Visitor {
    private static final BranchCall CALL = new BranchCall("worker:shop", "reserve", 5_000);

    @Override
    public void visit(Visit visit) {

        String saga = visit.name("saga");
        String abandoned = visit.name("abandoned");
        var retry = new RetryPolicy(1_000, 10_000, 5, 5);
        var step = new BranchSpec("pay", List.of(), CALL, CALL, Bytes.utf8("input"), List.of());
        var row = new BranchSpec("row", List.of(), CALL, CALL, Bytes.EMPTY, List.of(visit.name("stock:")));
        Stream.of(
                        new TransactionOperation.Begin(
                                saga, TransactionKind.SAGA, "shop", 60_000, retry, null, List.of(step), true),
                        new TransactionOperation.Begin(
                                abandoned, TransactionKind.AT, "shop", 60_000, retry, null, List.of(), false),
                        new TransactionOperation.AddBranch(abandoned, row))
                .forEach(operation ->
                        visit.write(TransactionsModule.MACHINE, TransactionRequest.of(List.of(operation))));
    }

    @Override
    public <T> @Nullable T provide(Class<T> type, SimMember member) {
        ParticipantCaller caller = _ -> CompletableFuture.completedFuture(
                new CallOutcome(CallOutcome.Kind.SUCCEEDED, "", Bytes.utf8("result")));
        return type.isInstance(caller) ? type.cast(caller) : null;
    }
}
