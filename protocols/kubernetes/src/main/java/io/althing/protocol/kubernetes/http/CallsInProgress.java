package io.althing.protocol.kubernetes.http;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.althing.platform.concurrent.Background;
import io.althing.platform.endpoint.HttpStream;
import io.althing.platform.grpc.ResponseBudget;
import io.althing.platform.metrics.PrometheusText;
import io.althing.platform.usage.SharedLimit;
import io.althing.store.auth.Caller;
import io.althing.store.data.HeapShare;
import io.althing.store.data.Limit;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/// Limits the number and the memory of the requests in progress at a member, and tracks the open
/// watches so that they can be ended at a stop. Thread-safe.
public final class CallsInProgress {
    @Limit(
            of = "requests of Kubernetes' API in progress at a member, without watches",
            beyond = "status 429; the last eighth is for users who have few")
    private static final int REQUESTS_MAX = 1_024;

    /// The estimated bytes of memory for each byte of a body, not counting its parsed trees.
    private static final int BODY_EXPANSION = 4;

    /// The memory that each request may use without being charged, so that ordinary requests are
    /// still served while others use the whole budget.
    private static final int FREE_BYTES = 64 << 10;

    private static final long USER_BYTES_MAX = HeapShare.KUBERNETES_USER_REQUESTS.bytes();

    private final Map<String, Long> bytesByUser = new ConcurrentHashMap<>();

    private static final long DRAIN_MILLIS = 1_000;

    private final ResponseBudget budget;

    /// The open streams, each with the action that asks its handler to end it.
    private final Map<HttpStream, Runnable> streams = new ConcurrentHashMap<>();

    private volatile boolean isDraining;

    @GuardedBy("this")
    private final Map<String, Integer> byUser = new HashMap<>();

    @GuardedBy("this")
    private int count;

    public CallsInProgress(ResponseBudget budget) {
        this.budget = budget;
    }

    /// The slot and the memory that one request in progress holds. Only one thread at a time may
    /// use it.
    final class Share {
        private final String user;
        private final ResponseBudget.Reservation memory = budget.open();
        private long wanted;
        private long held;

        private Share(String user) {
            this.user = user;
        }

        /// Charges more memory to this request, or throws if the budget is exhausted. The charge is
        /// capped at the limit for one user, so that a single request always fits and every stored
        /// object can be deleted.
        void hold(long bytes) {
            wanted += bytes;
            long more = Math.clamp(wanted - FREE_BYTES, 0, USER_BYTES_MAX) - held;
            if (more > 0) {
                held += more;
                if (bytesByUser.merge(user, more, Long::sum) > USER_BYTES_MAX && !user.isEmpty()) {
                    throw StatusResponses.tooManyRequests(
                            "the requests in progress have reached the memory limit for one user: try again later");
                }
                memory.reserve(more);
            }
        }

        void close() {
            memory.close();
            if (held > 0) {
                bytesByUser.computeIfPresent(user, (_, all) -> all == held ? null : all - held);
            }
            remove(user);
        }
    }

    Share admit(Caller caller, int bodyBytes) {
        var share = new Share(Objects.requireNonNullElse(caller.user(), ""));
        add(share.user);
        try {
            share.hold((long) BODY_EXPANSION * bodyBytes);
        } catch (RuntimeException e) {
            share.close();
            throw e;
        }
        return share;
    }

    private synchronized void add(String user) {
        if (SharedLimit.isReached(REQUESTS_MAX, count, user.isEmpty() ? 0 : byUser.getOrDefault(user, 0))) {
            throw StatusResponses.tooManyRequests("Too many requests, please try again later.");
        }
        count++;
        byUser.merge(user, 1, Integer::sum);
    }

    private synchronized void remove(String user) {
        count--;
        byUser.computeIfPresent(user, (_, own) -> own == 1 ? null : own - 1);
    }

    void endAtStop(HttpStream stream, Runnable finish) {
        streams.put(stream, finish);
        Background.logFailure(stream.closed().thenRun(() -> streams.remove(stream)));
        if (isDraining) {
            stream.end();
        }
    }

    /// Ends all watches cleanly, so that their clients continue at another member. Waits up to a
    /// second for the final bookmarks to be sent.
    public void drain() {
        isDraining = true;
        streams.values().forEach(Runnable::run);
        CompletableFuture.allOf(
                        streams.keySet().stream().map(HttpStream::closed).toArray(CompletableFuture[]::new))
                .completeOnTimeout(null, DRAIN_MILLIS, TimeUnit.MILLISECONDS)
                .join();
        streams.keySet().forEach(HttpStream::end);
    }

    public synchronized void writeMetrics(PrometheusText out) {
        out.gauge(
                        "althing_kubernetes_open_requests",
                        "Requests of Kubernetes' clients in progress; watches are of the kind stream.")
                .sample(count, "kind", "request")
                .sample(streams.size(), "kind", "stream");
    }
}
