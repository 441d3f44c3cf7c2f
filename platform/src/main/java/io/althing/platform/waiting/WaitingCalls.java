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

/// The registry of all calls at a member that wait for a change, such as for a lock, a latch, a
/// barrier or a blocking query. It ends them at shutdown, and reports their metrics. Thread-safe.
public final class WaitingCalls implements MetricsSource {
    private final CallbackExecutor callbackExecutor;
    private final ScheduledExecutorService timers;
    private final Set<WaitingCall<?>> calls = ConcurrentHashMap.newKeySet();
    private final Map<String, WaitingCallMetrics> metrics = new ConcurrentSkipListMap<>();
    private volatile boolean isStopped;

    /// @param callbackExecutor runs the callbacks of the calls' watches
    /// @param timers runs the timeouts of the calls
    public WaitingCalls(CallbackExecutor callbackExecutor, ScheduledExecutorService timers) {
        this.callbackExecutor = callbackExecutor;
        this.timers = timers;
    }

    /// Publishes the metrics of one kind of waiting call.
    ///
    /// @param kind the value of the label `kind`; begin it with the name of the protocol
    public void register(String kind, WaitingCallMetrics counts) {
        metrics.put(kind, counts);
    }

    /// Wraps a call so that it can wait. Call this before the call's handler returns.
    ///
    /// @param call receives the response, or a `RequestException`. After `UNAVAILABLE` the client
    ///     should try another member. A protocol without gRPC passes an observer that translates
    ///     both, and calls [WaitingCall#cancel] when the client disconnects
    /// @param waitingCallMetrics the metrics in which the call is counted if it has to wait
    /// @param abandoned runs when the client cancels
    public <A> WaitingCall<A> of(StreamObserver<A> call, WaitingCallMetrics waitingCallMetrics, Runnable abandoned) {
        return new WaitingCall<>(this, call, waitingCallMetrics, abandoned, false);
    }

    /// Works like [#of], for a call that its client can repeat at another member. Such a call also
    /// fails when this member has lost its leader.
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

    /// Fails all [#movable] calls with the error "no leader". Their clients keep their places in
    /// queues, such as those of locks, and can continue at another member.
    public void failMovable() {
        for (WaitingCall<?> call : calls) {
            if (call.isMovable()) {
                call.onError(RequestErrors.noLeader());
            }
        }
    }

    /// Fails all current and future waiting calls at shutdown. Their clients keep their places in
    /// queues, such as those of locks, and continue at another member.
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
