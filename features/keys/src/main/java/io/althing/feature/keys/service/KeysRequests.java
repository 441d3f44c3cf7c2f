package io.althing.feature.keys.service;

import io.althing.api.v1.CommitKeysResponse;
import io.althing.api.v1.KeyTransactionOutcome;
import io.althing.feature.keys.state.KeyName;
import io.althing.feature.keys.state.KeysLimits;
import io.althing.feature.keys.state.KeysModule;
import io.althing.feature.keys.state.KeysOperation;
import io.althing.feature.keys.state.KeysPermissions;
import io.althing.feature.keys.state.KeysReason;
import io.althing.feature.keys.state.KeysResponse;
import io.althing.feature.messaging.service.nativeapi.CommitCall;
import io.althing.store.auth.Caller;
import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import io.althing.store.data.KeyRange;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// Replicates operations, and turns their refusals into errors.

record KeysRequests(KeysReplica replica) {
    private static final int SHOWN_EDGES_MAX = 10;

    CompletableFuture<KeysResponse> send(Caller caller, KeysOperation operation) {
        Command command = KeysModule.MACHINE.command(caller, operation);
        long timestamp = switch (operation) {
            case KeysOperation.Observe observe -> observe.timestamp();
            case KeysOperation.CommitInOneStep commit -> commit.snapshot();
            case KeysOperation.Prewrite prewrite -> prewrite.snapshot();
            case KeysOperation.ValidateReads validate -> validate.timestamp();
            case KeysOperation.CommitPrimary commit -> commit.timestamp();
            case KeysOperation.FinishSecondaries finish -> finish.timestamp();
            default -> 0;
        };
        return replica.awaitTimestamp(caller, timestamp).thenCompose(_ -> send(caller, command));
    }

    /// Replicates a command, and turns a conflict, a deadlock or another refusal into an error.
    ///
    /// @param command a [KeysOperation], or a batch that begins with one
    CompletableFuture<KeysResponse> send(Caller caller, Command command) {
        return replica.write(command).thenApply(result -> response(caller, result));
    }

    /// Sends an operation that records the outcome of a transaction, and returns that outcome.
    CompletableFuture<KeyTransactionOutcome> decide(Caller caller, KeysOperation operation) {
        replica.requireQuota(KeysLimits.OUTCOME_QUOTA_PERCENT_MAX);
        return send(caller, operation).thenApply(KeysMessages::outcome);
    }

    private KeysResponse response(Caller caller, CommandResult result) {
        return switch (result) {
            case CommandResult.Batch batch -> {
                if (!batch.isRefusal()) {
                    CommitCall.requireWhole(batch);
                }
                yield response(caller, batch.commandResults().getFirst());
            }
            case CommandResult.ModuleResult(var _, KeysResponse.Conflict(var name, boolean isLocked)) -> {
                replica.conflicted(name);
                throw KeysReason.CONFLICT.because(
                        isLocked
                                ? "a pessimistic transaction has locked the key '" + name.text() + "'"
                                : "another write has changed the key or range at '" + name.text()
                                        + "' since the snapshot");
            }
            case CommandResult.ModuleResult(var _, KeysResponse.Deadlock(var cycle)) -> {
                replica.conflicted(cycle.getFirst().name());
                throw KeysReason.DEADLOCK.because(describe(caller, cycle));
            }
            case CommandResult.ModuleResult(var _, KeysResponse response) -> response;
            default -> throw CommitCall.refusal(result);
        };
    }

    private String describe(Caller caller, List<KeysResponse.Edge> cycle) {
        var text = new StringBuilder(
                "deadlock: this transaction (" + cycle.getFirst().waiter().shortText() + ")");
        for (int i = 0; i < Math.min(cycle.size(), SHOWN_EDGES_MAX); i++) {
            KeyName name = cycle.get(i).name();
            boolean isShown = replica.mayRead(
                    caller,
                    KeysPermissions.spaceOf(name.isSharded()),
                    KeysPermissions.rangeOf(name.isSharded(), KeyRange.single(name.key())));
            text.append(i == 0 ? "" : ", which")
                    .append(" waits for ")
                    .append(isShown ? "'" + name.text() + "'" : "a key")
                    .append(", held by ")
                    .append(
                            i + 1 == cycle.size()
                                    ? "this transaction"
                                    : cycle.get(i + 1).waiter().shortText());
        }
        return text + (cycle.size() > SHOWN_EDGES_MAX ? ", and so on for " + cycle.size() + " transactions" : "");
    }

    /// Sends a step of a commit. If another transaction's prewrite lock blocks it, the response
    /// describes that lock, so that the client can resolve it.
    CompletableFuture<CommitKeysResponse> commit(Caller caller, Command command) {
        return responseToCommit(send(caller, command));
    }

    CompletableFuture<CommitKeysResponse> commit(Caller caller, KeysOperation operation) {
        return responseToCommit(send(caller, operation));
    }

    private CompletableFuture<CommitKeysResponse> responseToCommit(CompletableFuture<KeysResponse> sent) {
        return sent.thenApply(response -> switch (response) {
            case KeysResponse.Ended ended ->
                CommitKeysResponse.newBuilder().setRevision(ended.revision()).build();
            case KeysResponse.Repeated(long revision) ->
                CommitKeysResponse.newBuilder().setRevision(revision).build();
            case KeysResponse.Blocked blocked -> {
                replica.conflicted(new KeyName(true, blocked.key()));
                yield CommitKeysResponse.newBuilder()
                        .setLock(KeysMessages.lock(blocked, replica.steadyMillis()))
                        .build();
            }
            default -> CommitKeysResponse.getDefaultInstance();
        });
    }
}
