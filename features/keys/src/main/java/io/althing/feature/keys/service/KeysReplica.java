package io.althing.feature.keys.service;

import io.althing.api.v1.CommitKeysRequest;
import io.althing.feature.keys.state.KeyName;
import io.althing.feature.keys.state.TxId;
import io.althing.platform.error.RequestException;
import io.althing.platform.read.Consistency;
import io.althing.platform.read.ReadPermission;
import io.althing.store.auth.Caller;
import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import io.althing.store.command.RangePageQuery;
import io.althing.store.data.KeyRange;
import io.althing.store.module.KeyspaceView;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/// What the methods need of their member. The simulator has its own. Futures fail with a
/// [RequestException].

public interface KeysReplica {
    /// Replicates a command. Its result may be a refusal, but no [CommandResult.Failed].
    CompletableFuture<CommandResult> write(Command command);

    <T> CompletableFuture<T> read(
            Caller caller, ReadPermission permission, Consistency consistency, Function<KeyspaceView, T> read);

    /// Reads ordinary keys at the query's revision; linearizably if it has none.
    CompletableFuture<CommandResult.Range> readOrdinary(Caller caller, RangePageQuery query);

    /// Completes when a transaction no longer waits for a lock, or after a second.
    CompletableFuture<Void> awaitTurn(Caller caller, TxId transaction);

    boolean mayRead(Caller caller, KeyRange range);

    /// Refuses a request that a full store allows although it leaves rows behind, if the state
    /// takes more than this percentage of the heap.
    default void requireMemory(int heapPercentMax) {}

    /// Returns the commands for the messages and the release of a commit.
    List<Command> effects(Caller caller, CommitKeysRequest request);

    void conflicted(KeyName name);

    /// Returns the cluster's time.
    long timeMillis();

    long clusterId();
}
