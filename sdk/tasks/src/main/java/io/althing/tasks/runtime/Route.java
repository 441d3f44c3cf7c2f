package io.althing.tasks.runtime;

import io.althing.tasks.wire.Endpoint;

/// Queues calls and sends them to workers. The implementations are [TaskQueue] and [ActorChannel].
/// The endpoint's lock guards a route.
interface Route {
    /// The maximum number of unsent bytes in the buffer for one worker. Beyond it, further calls
    /// stay in the queue.
    int BACKLOG_BYTES_MAX = 8 << 20;

    /// Sends all queued calls that can be sent now.
    void pump();

    /// Records that the result of a call has arrived.
    void answered(PendingCall call, long durationMicros);

    void lost(String peer, Endpoint.Loss loss);

    /// Does periodic work, about ten times a second. Returns false if the route is no longer
    /// needed.
    boolean tick();

    /// Returns the part of a warning sentence that explains what the queued calls are waiting for.
    String obstacle();

    /// Returns whether the queued calls wait for resources that no node can provide.
    boolean isInfeasible();
}
