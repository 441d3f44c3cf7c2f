package io.althing.feature.keys.service;

import io.althing.feature.keys.state.KeyName;
import io.althing.feature.keys.state.TxId;
import io.althing.feature.messaging.service.nativeapi.CommitCommands;
import io.althing.platform.read.Consistency;
import io.althing.platform.read.ReadPermission;
import io.althing.store.auth.Caller;
import io.althing.store.auth.PermissionSpace;
import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import io.althing.store.command.RangePageQuery;
import io.althing.store.data.KeyRange;
import io.althing.store.module.KeyspaceView;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/// The operations of a member that the API methods of this feature need. A running member and the
/// simulator each implement it. The returned futures fail with a `RequestException`.

public interface KeysReplica {
    /// Replicates a command, and returns its result. The result may be a refusal. A
    /// [CommandResult.Failed] fails the future instead.
    CompletableFuture<CommandResult> write(Command command);

    <T> CompletableFuture<T> read(
            Caller caller, ReadPermission permission, Consistency consistency, Function<KeyspaceView, T> read);

    /// Reads ordinary keys at the query's revision, or linearizably if the query has no revision.
    CompletableFuture<CommandResult.Range> readOrdinary(Caller caller, RangePageQuery query);

    /// Returns a future that completes when the transaction no longer waits for a lock, or after
    /// one second at the latest.
    CompletableFuture<Void> awaitTurn(Caller caller, TxId transaction);

    /// Delays a team's request until its timestamp is in the past. A forged timestamp would otherwise
    /// move the commits of all teams into the future, where new snapshots miss them.
    default CompletableFuture<?> awaitTimestamp(Caller caller, long timestamp) {
        return CompletableFuture.completedFuture(null);
    }

    boolean mayRead(Caller caller, PermissionSpace space, KeyRange range);

    /// Refuses the request if the data takes more than this percentage of the storage quota. It
    /// guards requests that are allowed while the store is full, although they add rows.
    default void requireQuota(int quotaPercentMax) {}

    /// Refuses to store the outcome of an unknown transaction if the data takes this percentage of
    /// the storage quota, and the caller may have filled it with outcomes.
    default CompletableFuture<Void> requireShare(Caller caller, TxId transaction, int quotaPercentMax) {
        return CompletableFuture.completedFuture(null);
    }

    /// Returns the converter for the parts of a commit that belong to other features, such as its
    /// messages.
    CommitCommands commitCommands();

    int featureLevel();

    void conflicted(KeyName name);

    /// Returns the cluster's date.
    long timeMillis();

    /// Returns the cluster's steady time, in which locks expire.
    default long steadyMillis() {
        return timeMillis();
    }

    long clusterId();
}
