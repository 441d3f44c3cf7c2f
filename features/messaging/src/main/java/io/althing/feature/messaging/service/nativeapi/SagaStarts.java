package io.althing.feature.messaging.service.nativeapi;

import io.althing.api.v1.BeginTransactionRequest;
import io.althing.store.auth.Caller;
import io.althing.store.command.Command;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// Converts the sagas of a commit. The feature `transactions` provides it, because that feature
/// uses this one.
public interface SagaStarts {
    /// Checks the sagas as `Transactions.Begin` does, and returns the command that begins them all.
    /// The command is refused if one of their ids is in use.
    CompletableFuture<Command> command(Caller caller, List<BeginTransactionRequest> sagas);
}
