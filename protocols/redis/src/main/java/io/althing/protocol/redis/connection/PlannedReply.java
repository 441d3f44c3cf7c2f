package io.althing.protocol.redis.connection;

import io.althing.feature.redis.state.RedisOperation;
import io.althing.feature.redis.state.RedisResult;
import io.althing.feature.redis.state.reply.RedisReply;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/// The reply to a command, or the way to obtain it. The connection sends it after the replies to
/// all earlier commands.
sealed interface PlannedReply {
    record Known(RedisReply reply) implements PlannedReply {}

    /// A reply that is computed from the result of an operation of the state machine.
    ///
    /// @param countsSubscribers whether the operation needs this member's subscriber counts,
    ///     because it is a script or a transaction that may publish
    record Awaited(RedisOperation.Execute operation, Function<RedisResult, RedisReply> reply, boolean countsSubscribers)
            implements PlannedReply {
        Awaited(RedisOperation.Execute operation, Function<RedisResult, RedisReply> reply) {
            this(operation, reply, false);
        }
    }

    /// A reply that consists of push messages, such as the confirmations of a subscription.
    record Pushed(List<List<RedisReply>> messages) implements PlannedReply {}

    /// A reply that depends on an asynchronous step. No later command is planned until the step has
    /// completed.
    ///
    /// @param next completes with a supplier of the reply, which is called on the event loop
    record Deferred(CompletableFuture<Supplier<PlannedReply>> next) implements PlannedReply {}
}
