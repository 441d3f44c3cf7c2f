package io.althing.feature.transactions.service.nativeapi;

import io.althing.api.v1.BeginTransactionRequest;
import io.althing.feature.messaging.service.nativeapi.SagaStarts;
import io.althing.feature.transactions.state.TransactionOperation;
import io.althing.feature.transactions.state.TransactionRequest;
import io.althing.feature.transactions.state.TransactionsModule;
import io.althing.feature.transactions.state.model.BranchSpec;
import io.althing.feature.transactions.state.model.TransactionKind;
import io.althing.store.auth.Caller;
import io.althing.store.command.Command;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;

/// Converts the sagas that a commit begins together with its other changes.
///
/// @param checkTargets checks whether this cluster can call the targets of the steps
public record CommittedSagas(BiFunction<Caller, List<BranchSpec>, CompletableFuture<?>> checkTargets)
        implements SagaStarts {
    @Override
    public CompletableFuture<Command> command(Caller caller, List<BeginTransactionRequest> sagas) {
        var operations = new ArrayList<TransactionOperation>();
        var steps = new ArrayList<BranchSpec>();
        var ids = new HashSet<String>();
        for (BeginTransactionRequest saga : sagas) {
            var begin = TransactionMessages.begin(saga, saga.getId());
            if (begin.kind() != TransactionKind.SAGA || saga.getMore() || saga.hasCheck() || !ids.add(saga.getId())) {
                throw new IllegalArgumentException("a commit cannot begin '" + saga.getId()
                        + "': it needs the kind SAGA and an id of its own, and neither `more` nor `check`");
            }
            operations.add(begin);
            steps.addAll(begin.branches());
        }
        Command command = TransactionsModule.MACHINE.command(
                new TransactionRequest(Objects.requireNonNullElse(caller.user(), ""), false, operations, true));
        return checkTargets.apply(caller, steps).thenApply(_ -> command);
    }
}
