package io.althing.protocol.kubernetes.http;

import io.althing.platform.endpoint.HttpStream;
import io.althing.platform.grpc.ResponseBudget;
import io.althing.platform.metrics.PrometheusText;
import io.althing.platform.usage.SharedLimit;
import io.althing.store.auth.Caller;
import io.althing.store.data.Limit;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// Limits the requests that a member serves at a time, and knows its watches. Any thread.
public final class CallsInProgress {
    @Limit(
            of = "requests of Kubernetes' API in progress at a member, without watches",
            beyond = "status 429; the last eighth is for users who have few")
    private static final int REQUESTS_MAX = 1_024;

    /// An estimate of the memory of a body with its trees, for each of its bytes.
    private static final int BODY_EXPANSION = 10;

    private final ResponseBudget budget;
    private final Set<HttpStream> streams = ConcurrentHashMap.newKeySet();
    private volatile boolean isDraining;

    // Guarded by this.
    private final Map<String, Integer> byUser = new HashMap<>();
    private int count;

    public CallsInProgress(ResponseBudget budget) {
        this.budget = budget;
    }

    /// Returns what ends the request.
    Runnable admit(Caller caller, int bodyBytes) {
        String user = Objects.requireNonNullElse(caller.user(), "");
        ResponseBudget.Reservation memory = budget.open();
        try {
            memory.reserve((long) BODY_EXPANSION * bodyBytes);
            add(user);
        } catch (RuntimeException e) {
            memory.close();
            throw e;
        }
        return () -> {
            memory.close();
            remove(user);
        };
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

    void endAtStop(HttpStream stream) {
        streams.add(stream);
        stream.closed().thenRun(() -> streams.remove(stream));
        if (isDraining) {
            stream.end();
        }
    }

    /// Ends all watches in the regular way, so that their clients go on at another member.
    public void drain() {
        isDraining = true;
        streams.forEach(HttpStream::end);
    }

    public synchronized void writeMetrics(PrometheusText out) {
        out.gauge(
                        "althing_kubernetes_open_requests",
                        "Requests of Kubernetes' clients in progress; watches are of the kind stream.")
                .sample(count, "kind", "request")
                .sample(streams.size(), "kind", "stream");
    }
}
