package io.althing.feature.redis.state;

import io.althing.feature.redis.state.reply.RedisReply;
import io.althing.store.command.ModuleResponse;
import java.util.List;

/// The response to an operation.
///
/// @param replies one for each command; none if a watched key has changed
/// @param revision of the store after the commands
public record RedisResult(boolean isExecuted, List<RedisReply> replies, long revision) implements ModuleResponse {}
