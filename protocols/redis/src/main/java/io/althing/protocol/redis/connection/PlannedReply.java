package io.althing.protocol.redis.connection;

import io.althing.feature.redis.state.RedisOperation;
import io.althing.feature.redis.state.RedisResult;
import io.althing.feature.redis.state.reply.RedisReply;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/// What a connection will send for a command, once all earlier ones have their replies.
sealed interface PlannedReply {
    record Known(RedisReply reply) implements PlannedReply {}

    /// The reply follows from an operation.
    record Awaited(RedisOperation.Execute operation, Function<RedisResult, RedisReply> reply) implements PlannedReply {}

    /// A message, or the confirmations of a subscription.
    record Pushed(List<List<RedisReply>> messages) implements PlannedReply {}

    /// No later command is planned before this has completed.
    ///
    /// @param next is called on the event loop
    record Deferred(CompletableFuture<Supplier<PlannedReply>> next) implements PlannedReply {}
}
