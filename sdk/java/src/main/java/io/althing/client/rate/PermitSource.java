package io.althing.client.rate;

import io.althing.client.rpc.Answer;

/// Provides the permits of a limiter.
@FunctionalInterface
interface PermitSource {
    /// @param granted from 0 to the requested number
    /// @param waitNanos time until the next permit; 0 if all were granted
    record Taken(long granted, long waitNanos) {}

    Answer<Taken> take(long wanted);
}
