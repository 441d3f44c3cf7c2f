package io.althing.feature.messaging.simulation;

import io.althing.feature.messaging.state.MessagingOperation;
import io.althing.store.StoreView;
import io.althing.store.command.ModuleResponse;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The interface through which a [MessagingWorkload] reaches the members of a cluster.
public interface MessagingMembers {
    /// Returns the state of any member, which can lag behind; null if none runs.
    @Nullable
    StoreView state();

    /// Returns the time of the last request that was applied.
    long nowMillis();

    /// Returns the cluster's date, which can be ahead of the steady time of [#nowMillis].
    default long dateMillis() {
        return nowMillis();
    }

    /// Sends a request through any running member.
    ///
    /// @param then receives the response, or null if the outcome is unknown or the request was not
    ///     accepted
    void write(int client, MessagingOperation operation, Consumer<@Nullable ModuleResponse> then);

    /// Grants a lease that is never renewed.
    ///
    /// @param then receives true if the lease was certainly granted
    void grantLease(int client, long id, int seconds, Consumer<Boolean> then);
}
