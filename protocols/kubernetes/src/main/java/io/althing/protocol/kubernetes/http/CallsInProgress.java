package io.althing.protocol.kubernetes.http;

import io.althing.platform.concurrent.Background;
import io.althing.platform.endpoint.HttpStream;
import io.althing.platform.metrics.PrometheusText;
import io.althing.store.auth.Caller;
import io.althing.store.data.Limit;
import io.althing.store.memory.MemoryLease;
import io.althing.store.memory.MemoryPool;
import io.althing.store.share.FairSlots;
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
            per = Limit.Per.CLUSTER,
            shared = true,
            beyond = "status 429; the busiest users are refused at 7/8 of the limit")
    private static final int REQUESTS_MAX = 1_024;

    /// The estimated bytes of memory for each byte of a body, not counting its parsed trees.
    private static final int BODY_EXPANSION = 4;

    /// The memory that each request may use without being charged, so that ordinary requests are
    /// still served while others use the whole pool.
    private static final int FREE_BYTES = 64 << 10;

    private static final long DRAIN_MILLIS = 1_000;

    private final MemoryPool pool;

    /// The open streams, each with the action that asks its handler to end it.
    private final Map<HttpStream, Runnable> streams = new ConcurrentHashMap<>();

    private volatile boolean isDraining;

    private final FairSlots requests = new FairSlots(REQUESTS_MAX);

    public CallsInProgress(MemoryPool pool) {
        this.pool = pool;
    }

    /// The slot and the memory that one request in progress holds. Only one thread at a time may
    /// use it.
    final class Share {
        private final String user;
        private final MemoryLease memory;
        private long wanted;

        private Share(String user) {
            this.user = user;
            this.memory = pool.open(user);
        }

        /// Charges more memory to this request, or throws if the pool is exhausted. The charge is
        /// capped at half of the pool, so that a single request always fits and every stored object
        /// can be deleted.
        void hold(long bytes) {
            wanted += bytes;
            if (!memory.tryGrowTo(wanted - FREE_BYTES)) {
                throw StatusResponses.tooManyRequests(
                        "the requests in progress have reached their memory limit: try again later");
            }
        }

        void close() {
            memory.close();
            requests.release(user);
        }
    }

    Share admit(Caller caller, int bodyBytes) {
        var share = new Share(pool.payerOf(Objects.requireNonNullElse(caller.user(), "")));
        if (!requests.tryAcquire(share.user)) {
            throw StatusResponses.tooManyRequests("Too many requests, please try again later.");
        }
        try {
            share.hold((long) BODY_EXPANSION * bodyBytes);
        } catch (RuntimeException e) {
            share.close();
            throw e;
        }
        return share;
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

    public void writeMetrics(PrometheusText out) {
        out.gauge(
                        "althing_kubernetes_open_requests",
                        "Requests of Kubernetes' clients in progress; watches are of the kind stream.")
                .sample(requests.total(), "kind", "request")
                .sample(streams.size(), "kind", "stream");
    }
}
