package io.althing.feature.redis.state.command;

import io.althing.store.data.Bytes;

/// How many clients had subscribed to a channel or a pattern at the member that received a script.
///
/// A script can store what `PUBLISH` returns, or branch on it. So the state machine never asks the
/// member on which it runs: the counts are a part of the operation, and every member applies the same.
public record SubscriberCount(Bytes name, boolean isPattern, int count) {}
