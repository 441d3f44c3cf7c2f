package io.althing.protocol.seata.transaction;

import io.althing.feature.transactions.service.TransactionAccess;
import io.althing.feature.transactions.state.TransactionOperation;
import io.althing.feature.transactions.state.TransactionReader;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/// Reads and changes the transaction log for clients. Any thread.
///
/// @param access checks what the caller may do
record ClientTransactions(TransactionAccess access, Retries retries) {
    /// Fails with the reason if the cluster refuses the operation, or if it is not valid.
    ///
    /// @param operation may throw an [IllegalArgumentException]
    CompletableFuture<Long> write(Client client, Supplier<TransactionOperation> operation) {
        try {
            TransactionOperation checked = operation.get();
            return retries.whileOverloaded(() -> access.write(client.caller(), checked));
        } catch (IllegalArgumentException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    <T> CompletableFuture<T> read(Client client, Function<TransactionReader, T> read) {
        return retries.whileOverloaded(() -> access.read(client.caller(), read));
    }
}
