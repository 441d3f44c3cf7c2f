package io.althing.protocol.kubernetes.http;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.althing.platform.concurrent.Background;
import io.althing.platform.endpoint.HttpStream;
import io.althing.platform.grpc.ResponseBudget;
import io.althing.platform.metrics.PrometheusText;
import io.althing.platform.usage.SharedLimit;
import io.althing.store.auth.Caller;
import io.althing.store.data.Limit;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/// Limits the requests that a member serves at a time, and knows its watches. Any thread.
public final class CallsInProgress {
    @Limit(
            of = "requests of Kubernetes' API in progress at a member, without watches",
            beyond = "status 429; the last eighth is for users who have few")
    private static final int REQUESTS_MAX = 1_024;

    /// An estimate of the memory of a body without its trees, for each of its bytes.
    private static final int BODY_EXPANSION = 4;

    /// Not counted of each request, so that ordinary ones are served while others use all memory.
    private static final int FREE_BYTES = 64 << 10;

    private static final long USER_BYTES_MAX = Runtime.getRuntime().maxMemory() / 10;

    private final Map<String, Long> bytesByUser = new ConcurrentHashMap<>();

    private static final long DRAIN_MILLIS = 1_000;

    private final ResponseBudget budget;

    /// Each with what asks its handler to end it.
    private final Map<HttpStream, Runnable> streams = new ConcurrentHashMap<>();

    private volatile boolean isDraining;

    @GuardedBy("this")
    private final Map<String, Integer> byUser = new HashMap<>();

    @GuardedBy("this")
    private int count;

    public CallsInProgress(ResponseBudget budget) {
        this.budget = budget;
    }

    /// What one request in progress uses. One thread at a time.
    final class Share {
        private final String user;
        private final ResponseBudget.Reservation memory = budget.open();
        private long wanted;
        private long held;

        private Share(String user) {
            this.user = user;
        }

        /// A request that is alone always fits, so that each stored object can be deleted.
        void hold(long bytes) {
            wanted += bytes;
            long more = Math.clamp(wanted - FREE_BYTES, 0, USER_BYTES_MAX) - held;
            if (more > 0) {
                held += more;
                if (bytesByUser.merge(user, more, Long::sum) > USER_BYTES_MAX && !user.isEmpty()) {
                    throw StatusResponses.tooManyRequests(
                            "this user's requests in progress use all of its memory: try again later");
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

    /// Ends all watches in the regular way, so that their clients go on at another member. Waits
    /// a short time for their last bookmarks.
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
