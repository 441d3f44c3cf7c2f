package io.althing.feature.keys.simulation;

import io.althing.feature.keys.service.KeysReplica;
import io.althing.feature.keys.state.KeyName;
import io.althing.feature.keys.state.KeysModule;
import io.althing.feature.keys.state.TxId;
import io.althing.feature.messaging.service.nativeapi.CommitCommands;
import io.althing.feature.transactions.service.nativeapi.CommittedSagas;
import io.althing.node.Member;
import io.althing.node.Outcome;
import io.althing.platform.error.RequestErrors;
import io.althing.platform.read.Consistency;
import io.althing.platform.read.ReadPermission;
import io.althing.store.auth.Caller;
import io.althing.store.auth.PermissionSpace;
import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import io.althing.store.command.MemoryBudget;
import io.althing.store.command.RangePageQuery;
import io.althing.store.data.KeyRange;
import io.althing.store.module.KeyspaceView;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;

/// Serves transactions over keys from a member of a simulated cluster.
record SimReplica(Member member) implements KeysReplica {
    private static <T> CompletableFuture<T> ask(Consumer<Consumer<Outcome<T>>> request) {
        var result = new CompletableFuture<T>();
        request.accept(outcome -> {
            switch (outcome) {
                case Outcome.Answered<T>(T value)
                when value instanceof CommandResult.Failed failed ->
                    result.completeExceptionally(RequestErrors.of(failed.failure()));
                case Outcome.Answered<T>(T value) -> result.complete(value);
                case Outcome.Unavailable<T> unavailable -> result.completeExceptionally(RequestErrors.of(unavailable));
            }
        });
        return result;
    }

    @Override
    public CompletableFuture<CommandResult> write(Command command) {
        return ask(reply -> member.write(command, reply));
    }

    @Override
    public <T> CompletableFuture<T> read(
            Caller caller, ReadPermission permission, Consistency consistency, Function<KeyspaceView, T> read) {
        return ask(member::awaitLinearizable).thenApply(store -> read.apply(store.keys(KeysModule.MACHINE.number())));
    }

    @Override
    public CompletableFuture<CommandResult.Range> readOrdinary(Caller caller, RangePageQuery query) {
        return ask(member::awaitLinearizable)
                .thenCompose(_ -> SimReplica.<CommandResult>ask(
                        reply -> member.readLocal(caller, query, MemoryBudget.UNBOUNDED, reply)))
                .thenApply(CommandResult.Range.class::cast);
    }

    @Override
    public CompletableFuture<Void> awaitTurn(Caller caller, TxId transaction) {
        // The network delays the response instead, because this member can crash during a wait.
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public boolean mayRead(Caller caller, PermissionSpace space, KeyRange range) {
        return true;
    }

    @Override
    public CommitCommands commitCommands() {
        return new CommitCommands(
                member.clockStatus(),
                featureLevel(),
                new CommittedSagas((_, steps) -> CompletableFuture.completedFuture(steps)));
    }

    @Override
    public int featureLevel() {
        return member.store().membership().featureLevel();
    }

    @Override
    public void conflicted(KeyName name) {}

    @Override
    public long timeMillis() {
        return member.clusterClock().millis();
    }

    @Override
    public long steadyMillis() {
        return member.time().millis();
    }

    @Override
    public long clusterId() {
        return member.status().clusterId();
    }
}
