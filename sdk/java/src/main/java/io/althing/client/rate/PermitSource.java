package io.althing.client.rate;

import io.althing.client.rpc.Answer;

/// Provides the permits of a limiter.
@FunctionalInterface
interface PermitSource {
    /// The response to a request for permits.
    ///
    /// @param granted the number of granted permits, from 0 to the requested number
    /// @param waitNanos the time until the next permit is available; 0 if all were granted
    record Taken(long granted, long waitNanos) {}

    Answer<Taken> take(long wanted);
}
