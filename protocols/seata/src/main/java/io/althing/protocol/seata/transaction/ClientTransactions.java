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
record ClientTransactions(TransactionAccess access) {
    /// Fails with the reason if the cluster refuses the operation, or if it is not valid.
    ///
    /// @param operation may throw an [IllegalArgumentException]
    CompletableFuture<Long> write(Client client, Supplier<TransactionOperation> operation) {
        try {
            return access.write(client.caller(), operation.get());
        } catch (IllegalArgumentException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    <T> CompletableFuture<T> read(Client client, Function<TransactionReader, T> read) {
        return access.read(client.caller(), read);
    }
}
