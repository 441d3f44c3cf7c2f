package io.althing.feature.transactions.simulation;

import io.althing.feature.transactions.state.TransactionOperation;
import io.althing.store.command.ModuleResponse;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The interface through which simulated applications reach the members of a cluster.
public interface TransactionMembers {
    /// Sends an operation to any member.
    ///
    /// @param client the number of the client, for the trace
    /// @param then receives the response, or null if the outcome is unknown
    void write(int client, TransactionOperation operation, Consumer<@Nullable ModuleResponse> then);
}
