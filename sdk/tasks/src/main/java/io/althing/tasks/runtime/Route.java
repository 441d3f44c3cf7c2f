package io.althing.tasks.runtime;

import io.althing.tasks.wire.Endpoint;

/// A way for calls to workers. The lock guards it.
interface Route {
    /// The bytes that may wait for a worker's socket. Further calls stay in their queue.
    int BACKLOG_BYTES_MAX = 8 << 20;

    /// Sends what can be sent now.
    void pump();

    /// Takes note of a result.
    void answered(PendingCall call, long durationMicros);

    void lost(String peer, Endpoint.Loss loss);

    /// Runs ten times a second, and says whether the route is still needed.
    boolean tick();

    /// What the calls that were not sent wait for.
    String obstacle();

    /// Whether they wait for resources that no node has.
    boolean isInfeasible();
}
