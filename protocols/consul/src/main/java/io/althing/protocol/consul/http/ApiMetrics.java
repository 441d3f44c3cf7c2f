package io.althing.protocol.consul.http;

import io.althing.platform.metrics.PrometheusText;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.LongAdder;

/// Counts the requests to Consul's API and their error responses. Thread-safe.
public final class ApiMetrics {
    private static final int ERROR_MIN = 400;
    private static final int FAILURE_MIN = 500;

    private final Map<String, LongAdder> requests = new ConcurrentSkipListMap<>();
    private final Map<Integer, LongAdder> errors = new ConcurrentSkipListMap<>();

    /// Counts one request.
    ///
    /// @param group the segment of the matched route after `/v1`, such as `kv`
    void countRequest(String group) {
        requests.computeIfAbsent(group, _ -> new LongAdder()).increment();
    }

    void countResponse(int status) {
        if (status >= ERROR_MIN) {
            errors.computeIfAbsent(status, _ -> new LongAdder()).increment();
        }
    }

    public long requests() {
        return requests.values().stream().mapToLong(LongAdder::sum).sum();
    }

    /// Returns how many requests the cluster could not serve.
    public long failures() {
        return errors.entrySet().stream()
                .filter(each -> each.getKey() >= FAILURE_MIN)
                .mapToLong(each -> each.getValue().sum())
                .sum();
    }

    public void write(PrometheusText out) {
        out.counter("althing_consul_requests_total", "Requests of Consul's clients, by part of the API.");
        requests.forEach((group, count) -> out.sample(count.sum(), "api", group));
        out.counter("althing_consul_errors_total", "Responses to Consul's clients with an error, by HTTP status.");
        errors.forEach((status, count) -> out.sample(count.sum(), "status", Integer.toString(status)));
    }
}
