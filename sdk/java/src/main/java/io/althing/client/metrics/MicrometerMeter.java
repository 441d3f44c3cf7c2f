package io.althing.client.metrics;

import io.althing.client.rpc.CallMeter;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/// Reports requests and messages as Micrometer metrics:
///
/// | metric | meaning | tags |
/// |---|---|---|
/// | `althing.client.requests` | timer: duration with all attempts | `method`, `outcome` |
/// | `althing.client.retries` | counter: repeated attempts | `method` |
/// | `althing.client.messages.sent` | counter: messages that the cluster has stored | `topic` |
/// | `althing.client.messages.processed` | timer: duration of handlers | `topic`, `group`, `outcome` |
/// | `althing.client.messages.retries` | counter: messages that were delivered before | `topic`, `group` |
/// | `althing.client.messages.lag` | timer: from the storage of a message to its delivery | `topic`, `group` |
/// | `althing.client.messages.credit` | gauge: messages that consumers can accept now | `topic`, `group` |
/// | `althing.client.messages.credit.bytes` | gauge: the same in bytes | `topic`, `group` |
///
/// The outcome is `ok`, `failed` or `unknown`.
///
/// ```java
/// AlthingOptions.defaults().meter(new MicrometerMeter(registry))
/// ```
public final class MicrometerMeter implements CallMeter {
    private final MeterRegistry registry;

    /// Caches the timers: looking one up in the registry by its tags is too slow for each request.
    private final Map<String, Timer[]> timers = new ConcurrentHashMap<>();

    private final Map<String, Counter> sent = new ConcurrentHashMap<>();
    private final Map<Subscription, ConsumerMeters> consumers = new ConcurrentHashMap<>();

    private record Subscription(String topic, String group) {}

    public MicrometerMeter(MeterRegistry registry) {
        this.registry = registry;
    }

    @Override
    public void ended(String method, Result result, long nanos) {
        timers.computeIfAbsent(method, this::timers)[result.ordinal()].record(nanos, TimeUnit.NANOSECONDS);
    }

    private Timer[] timers(String method) {
        Result[] results = Result.values();
        Timer[] all = new Timer[results.length];
        for (Result each : results) {
            all[each.ordinal()] = Timer.builder("althing.client.requests")
                    .description("duration of requests to the cluster, all attempts included")
                    .tag("method", method)
                    .tag("outcome", each.name().toLowerCase(Locale.ROOT))
                    .register(registry);
        }
        return all;
    }

    @Override
    public void retried(String method) {
        Counter.builder("althing.client.retries")
                .description("repeated attempts of requests, at the same or another member")
                .tag("method", method)
                .register(registry)
                .increment();
    }

    @Override
    public void sent(String topic, int count) {
        sent.computeIfAbsent(
                        topic,
                        name -> Counter.builder("althing.client.messages.sent")
                                .description("messages that the cluster has stored")
                                .tag("topic", name)
                                .register(registry))
                .increment(count);
    }

    private ConsumerMeters consumers(String topic, String group) {
        return consumers.computeIfAbsent(
                new Subscription(topic, group), key -> new ConsumerMeters(registry, key.topic(), key.group()));
    }

    @Override
    public void received(String topic, String group, int attempt, long lagMillis) {
        consumers(topic, group).received(attempt, lagMillis);
    }

    @Override
    public void processed(String topic, String group, Result result, long nanos) {
        consumers(topic, group).processed(result, nanos);
    }

    @Override
    public void creditChanged(String topic, String group, long messages, long bytes) {
        consumers(topic, group).creditChanged(messages, bytes);
    }
}
