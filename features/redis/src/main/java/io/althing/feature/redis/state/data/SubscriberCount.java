package io.althing.feature.redis.state.data;

import io.althing.store.data.Bytes;

/// How many clients had subscribed to a channel or a pattern at the member that received a script.
///
/// A script can store what `PUBLISH` returns, or branch on it, so all members must return the same
/// number. The counts are therefore sent with the operation, and the state machine never uses the
/// subscribers of the member on which it runs.
public record SubscriberCount(Bytes name, boolean isPattern, int count) {}
