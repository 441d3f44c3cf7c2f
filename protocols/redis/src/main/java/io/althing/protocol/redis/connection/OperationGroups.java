package io.althing.protocol.redis.connection;

import io.althing.feature.redis.state.RedisModule;
import io.althing.feature.redis.state.RedisOperation;
import io.althing.feature.redis.state.RedisResult;
import io.althing.feature.redis.state.data.RedisRights;
import io.althing.feature.redis.state.reply.RedisReply;
import io.althing.node.Member;
import io.althing.node.Outcome;
import io.althing.node.WriteSource;
import io.althing.platform.error.RequestErrors;
import io.althing.platform.grpc.ModuleRequests;
import io.althing.platform.read.ReadPermission;
import io.althing.protocol.redis.connection.PlannedReply.Awaited;
import io.althing.store.auth.Caller;
import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import io.althing.store.module.ClusterTime;
import io.althing.store.module.KeyspaceView;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// Executes a group of pipelined operations of one client. A group with writes becomes one log
/// entry, so that no failure can reorder its operations. A read-only group shares one confirmation
/// by the leader. Thread-safe.
record OperationGroups(RedisEnvironment environment) {
    /// When the replies of a read-only group reach this size, its remaining reads wait until the
    /// client has read these replies.
    private static final long READ_BYTES_MAX = 1 << 20;

    /// Executes the group, or only its first operations, and returns at least one reply. The future
    /// never fails: errors become error replies.
    CompletableFuture<List<RedisReply>> execute(Object connection, Caller caller, List<Awaited> group) {
        for (Awaited each : group) {
            if (!each.operation().onlyReads()) {
                return write(connection, caller, group);
            }
        }

        return environment
                .state
                .read(caller, ReadPermission.ANY_USER, environment.consistency(), keys -> read(caller, group, keys))
                .exceptionally(failure -> Collections.nCopies(group.size(), failed(failure, false)))
                .thenCompose(replies -> replies.isEmpty()
                        ? write(connection, caller, group)
                        : CompletableFuture.completedFuture(replies));
    }

    private List<RedisReply> read(Caller caller, List<Awaited> group, KeyspaceView keys) {
        Member member = environment.context.member();
        // Look up the permissions again. They may have been revoked while the member caught up for this read.
        var rights = RedisRights.of(member.store().auth(), caller);
        ClusterTime now = member.time();
        var replies = new ArrayList<RedisReply>();
        long bytes = 0;
        for (int i = 0; i < group.size() && bytes < READ_BYTES_MAX; i++) {
            RedisResult result = RedisModule.read(group.get(i).operation().withRights(rights), keys, now);
            if (result == null) {
                break;
            }
            replies.add(group.get(i).reply().apply(result));
            bytes += RedisReply.sizeOf(result.replies());
        }
        return replies;
    }

    private CompletableFuture<List<RedisReply>> write(Object connection, Caller caller, List<Awaited> group) {
        var operations = new ArrayList<RedisOperation.Execute>(group.size());
        for (Awaited each : group) {
            if (each.countsSubscribers()) {
                return environment
                        .context
                        .cacheFirstReads()
                        .read(
                                caller,
                                () -> group.stream()
                                        .map(one -> withSubscribers(one, caller))
                                        .toList())
                        .thenCompose(counted -> propose(connection, caller, group, counted))
                        .exceptionally(failure -> Collections.nCopies(group.size(), failed(failure, false)));
            }
            operations.add(each.operation());
        }
        return propose(connection, caller, group, operations);
    }

    /// Returns the operation to propose. Counting the subscribers reads the sources of scripts.
    private RedisOperation.Execute withSubscribers(Awaited awaited, Caller caller) {
        return awaited.countsSubscribers()
                ? environment.hub.withSubscribers(awaited.operation(), caller)
                : awaited.operation();
    }

    private CompletableFuture<List<RedisReply>> propose(
            Object connection, Caller caller, List<Awaited> group, List<RedisOperation.Execute> operations) {
        var replies = new CompletableFuture<List<RedisReply>>();
        try {
            var commands = new ArrayList<Command>(operations.size());
            for (RedisOperation.Execute each : operations) {
                commands.add(RedisModule.MACHINE.command(caller, each));
            }
            Member member = environment.context.member();
            WriteSource.run(
                    connection, () -> member.write(commands, known -> replies.complete(repliesTo(group, known))));
        } catch (RuntimeException e) {
            replies.complete(Collections.nCopies(group.size(), failed(e, false)));
        }
        return replies;
    }

    private List<RedisReply> repliesTo(List<Awaited> group, Outcome<List<CommandResult>> outcome) {
        return switch (outcome) {
            case Outcome.Unavailable<?> unavailable ->
                Collections.nCopies(group.size(), failed(RequestErrors.of(unavailable), true));
            case Outcome.Answered<List<CommandResult>>(var results) -> {
                var replies = new ArrayList<RedisReply>(group.size());
                for (int i = 0; i < group.size(); i++) {
                    replies.add(replyTo(group.get(i), results.get(i)));
                }
                yield replies;
            }
        };
    }

    private RedisReply replyTo(Awaited awaited, CommandResult result) {
        try {
            if (result instanceof CommandResult.Failed(var _, var failure)
                    && failure == CommandResult.Failure.FEATURE_FULL) {
                environment.quotaRefusals.report();
            }
            return result instanceof CommandResult.Failed(var _, var failure)
                    ? failed(RequestErrors.of(failure), true)
                    : awaited.reply().apply((RedisResult)
                            ModuleRequests.accepted(((CommandResult.ModuleResult) result).response()));
        } catch (RuntimeException e) {
            return failed(e, true);
        }
    }

    private RedisReply failed(Throwable failure, boolean isWrite) {
        if (RedisFailures.isUnavailable(failure)) {
            environment.unavailable.increment();
        }
        return RedisFailures.replyTo(failure, isWrite);
    }
}
