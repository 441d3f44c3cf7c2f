package io.althing.protocol.apollo.http;

import io.althing.platform.metrics.PrometheusText;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.LongAdder;

/// Counts the responses to Apollo's clients by API and HTTP status. Thread-safe.
public final class ApolloMetrics {
    private final Map<String, Map<Integer, LongAdder>> responses = new ConcurrentSkipListMap<>();

    /// Counts one response.
    ///
    /// @param api the first path segment of the matched route, or `unknown`
    void count(String api, int status) {
        responses
                .computeIfAbsent(api, _ -> new ConcurrentSkipListMap<>())
                .computeIfAbsent(status, _ -> new LongAdder())
                .increment();
    }

    public void write(PrometheusText out) {
        out.counter(
                "althing_apollo_requests_total", "Requests of Apollo's clients, by part of the API and HTTP status.");
        responses.forEach((api, byStatus) -> byStatus.forEach(
                (status, count) -> out.sample(count.sum(), "api", api, "status", Integer.toString(status))));
    }
}
