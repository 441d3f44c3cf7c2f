package io.althing.feature.transactions.simulation;

import io.althing.feature.transactions.state.TransactionOperation;
import io.althing.feature.transactions.state.TransactionResponse;
import io.althing.store.StoreView;
import java.util.List;
import java.util.SortedMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The members of a cluster, as applications and coordinators see them.
public interface TransactionMembers {
    /// The states of all members that consider themselves the leader, by member. There can be several
    /// at the same time.
    SortedMap<Long, StoreView> leaders();

    /// The time of the cluster as a member knows it.
    long nowMillis(long member);

    /// Sends a request to any member.
    ///
    /// @param client the number of the client, for the trace
    /// @param then gets null if the outcome is unknown
    void write(int client, List<TransactionOperation> operations, Consumer<@Nullable TransactionResponse> then);
}
