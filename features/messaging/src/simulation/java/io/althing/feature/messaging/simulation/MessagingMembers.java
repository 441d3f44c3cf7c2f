package io.althing.feature.messaging.simulation;

import io.althing.feature.messaging.state.MessagingOperation;
import io.althing.feature.messaging.state.MessagingResponse;
import io.althing.store.StoreView;
import java.util.SortedMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The members that a [MessagingWorkload] uses. Their clocks can be far apart.
public interface MessagingMembers {
    /// For [#write]: any member that runs.
    long ANY = 0;

    /// The states of the members that consider themselves the leader, by id.
    SortedMap<Long, StoreView> leaders();

    /// The state of any member, which can lag behind; null if none runs.
    @Nullable
    StoreView state();

    /// The time of the cluster as a member knows it; for [#ANY] that of the last request that was applied.
    long nowMillis(long member);

    /// Sends a request through a member, with the time of its clock.
    ///
    /// @param then gets null if the outcome is unknown, or the request was not accepted
    void write(int client, long member, MessagingOperation operation, Consumer<@Nullable MessagingResponse> then);

    /// Grants a lease that is not renewed.
    ///
    /// @param then gets whether it is certain that it was granted
    void grantLease(int client, long id, int seconds, Consumer<Boolean> then);
}
