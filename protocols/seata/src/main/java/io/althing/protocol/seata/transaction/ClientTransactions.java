package io.althing.protocol.seata.transaction;

import io.althing.feature.transactions.service.TransactionAccess;
import io.althing.feature.transactions.state.TransactionOperation;
import io.althing.feature.transactions.state.TransactionReader;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/// Reads and writes the transaction log on behalf of clients, and retries while the member is
/// overloaded. Thread-safe.
///
/// @param access performs the reads and writes, and checks the caller's permissions
record ClientTransactions(TransactionAccess access, Retries retries) {
    /// Writes an operation. The future fails if the operation is invalid or the cluster rejects it.
    ///
    /// @param operation creates the operation. If it throws an [IllegalArgumentException], the
    ///     future fails with that exception
    CompletableFuture<Long> write(Client client, Supplier<TransactionOperation> operation) {
        return send(operation, checked -> access.write(client.caller(), checked));
    }

    /// Works like [#write] for the beginning of a transaction, and fails if its id exists.
    CompletableFuture<Long> beginNew(Client client, Supplier<TransactionOperation> begin) {
        return send(begin, checked -> access.beginNew(client.caller(), checked));
    }

    private CompletableFuture<Long> send(
            Supplier<TransactionOperation> operation, Function<TransactionOperation, CompletableFuture<Long>> write) {
        try {
            TransactionOperation checked = operation.get();
            return retries.whileOverloaded(() -> write.apply(checked));
        } catch (IllegalArgumentException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    <T> CompletableFuture<T> read(Client client, Function<TransactionReader, T> read) {
        return retries.whileOverloaded(() -> access.read(client.caller(), read));
    }
}
