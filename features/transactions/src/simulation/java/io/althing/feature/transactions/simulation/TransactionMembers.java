package io.althing.feature.transactions.simulation;

import io.althing.feature.transactions.state.TransactionOperation;
import io.althing.store.command.ModuleResponse;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The members of a cluster, as applications see them.
public interface TransactionMembers {
    /// Sends an operation to any member.
    ///
    /// @param client the number of the client, for the trace
    /// @param then gets null if the outcome is unknown
    void write(int client, TransactionOperation operation, Consumer<@Nullable ModuleResponse> then);
}
