package io.althing.platform.waiting;

import io.althing.node.metrics.WaitingCallMetrics;
import io.althing.platform.error.RequestErrors;
import io.althing.platform.metrics.MetricsSource;
import io.althing.platform.metrics.PrometheusText;
import io.grpc.stub.StreamObserver;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ScheduledExecutorService;

/// All calls of a member's clients that wait for a change: for a lock of any kind, a latch, a
/// barrier, a blocking query. Any thread.
public final class WaitingCalls implements MetricsSource {
    private final CallbackExecutor callbackExecutor;
    private final ScheduledExecutorService timers;
    private final Set<WaitingCall<?>> calls = ConcurrentHashMap.newKeySet();
    private final Map<String, WaitingCallMetrics> metrics = new ConcurrentSkipListMap<>();
    private volatile boolean isStopped;

    /// @param callbackExecutor runs what calls do when a watch has events for them
    /// @param timers ends calls at their timeouts
    public WaitingCalls(CallbackExecutor callbackExecutor, ScheduledExecutorService timers) {
        this.callbackExecutor = callbackExecutor;
        this.timers = timers;
    }

    /// Puts the counts of calls of one kind on the metrics page.
    ///
    /// @param kind a label; begins with the name of the protocol
    public void register(String kind, WaitingCallMetrics counts) {
        metrics.put(kind, counts);
    }

    /// Makes a call that can wait. To be called within the call's handler.
    ///
    /// @param call receives the response, or a `RequestException` that says why there is
    ///     none: with `UNAVAILABLE` the client should try another member. Without gRPC pass an
    ///     observer that translates both, and call [WaitingCall#cancel] when the client disconnects
    /// @param waitingCallMetrics counts the call, if it has to wait
    /// @param abandoned runs when the client cancels
    public <A> WaitingCall<A> of(StreamObserver<A> call, WaitingCallMetrics waitingCallMetrics, Runnable abandoned) {
        return new WaitingCall<>(this, call, waitingCallMetrics, abandoned, false);
    }

    /// As [#of], for a client that can wait at another member instead: the call also ends when this
    /// member has lost its leader.
    public <A> WaitingCall<A> movable(StreamObserver<A> call, WaitingCallMetrics waitingCallMetrics) {
        return new WaitingCall<>(this, call, waitingCallMetrics, () -> {}, true);
    }

    public CallbackExecutor callbackExecutor() {
        return callbackExecutor;
    }

    ScheduledExecutorService timers() {
        return timers;
    }

    void begin(WaitingCall<?> call) {
        calls.add(call);
        if (isStopped) {
            call.onError(RequestErrors.serverStopped());
        }
    }

    void end(WaitingCall<?> call) {
        calls.remove(call);
    }

    /// Ends the calls whose clients can wait at another member. They keep their places in queues.
    public void failMovable() {
        for (WaitingCall<?> call : calls) {
            if (call.isMovable()) {
                call.onError(RequestErrors.noLeader());
            }
        }
    }

    /// Ends all calls, and those that begin to wait from now on: their clients continue at another
    /// member and keep their places in queues.
    public void drain() {
        isStopped = true;
        for (WaitingCall<?> call : calls) {
            call.onError(RequestErrors.serverStopped());
        }
    }

    @Override
    public void writeMetrics(PrometheusText out) {
        out.gauge("althing_waiting_calls", "Calls that wait here, by what they wait for.");
        metrics.forEach((kind, counts) -> out.sample(counts.waiting.sum(), "kind", kind));
        out.counter("althing_waits_total", "Calls that have waited here, by how they ended.");
        metrics.forEach((kind, counts) -> out.sample(counts.answered.sum(), "kind", kind, "outcome", "answered")
                .sample(counts.abandoned.sum(), "kind", kind, "outcome", "abandoned")
                .sample(counts.failed.sum(), "kind", kind, "outcome", "failed"));
        out.histogram("althing_wait_seconds", "How long calls waited here that got a response.");
        metrics.forEach((kind, counts) -> out.sample(counts.seconds, "kind", kind));
    }
}
